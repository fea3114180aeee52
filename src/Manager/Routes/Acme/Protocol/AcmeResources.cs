using System.Buffers;
using System.Text.Json;
using Orchestrator.Shared.Model.Json;

namespace Orchestrator.Manager.Routes.Acme.Protocol;

/// <summary>An authority's directory (RFC 8555, section 7.1.1).</summary>
internal sealed record AcmeDirectory(string NewNonce, string NewAccount, string NewOrder, string? RenewalInfo, bool NeedsExternalAccount)
{
    internal static AcmeDirectory Read(AcmeResponse response)
    {
        var json = response.Json();
        return new(
            Needed("newNonce"), Needed("newAccount"), Needed("newOrder"), json.Text("renewalInfo"),
            json.Member("meta").Member("externalAccountRequired").ValueKind == JsonValueKind.True);

        string Needed(string name) => json.Text(name) ?? throw response.Malformed($"a directory has the member {name}");
    }
}

/// <summary>A problem document (section 6.7).</summary>
/// <param name="Type">Without ACME's prefix.</param>
internal sealed record AcmeProblem(string Type, string Detail)
{
    private const string Prefix = "urn:ietf:params:acme:error:";

    /// <summary>Returns null if the value is no problem document.</summary>
    internal static AcmeProblem? Read(JsonElement json)
    {
        if (json.Text("type") is not { } type)
            return null;
        var details = json.Items("subproblems").Prepend(json).Select(problem => problem.Text("detail")).OfType<string>();
        return new(type.StartsWith(Prefix, StringComparison.Ordinal) ? type[Prefix.Length..] : type, string.Join(": ", details));
    }

    public override string ToString() => Detail.Length == 0 ? Type : $"{Detail} ({Type})";
}

/// <summary>An order (section 7.1.3).</summary>
internal sealed record AcmeOrder(string Status, IReadOnlyList<string> Names, IReadOnlyList<string> Authorizations, string? Finalize)
{
    internal string? Certificate { get; init; }
    internal AcmeProblem? Error { get; init; }
    internal TimeSpan? RetryAfter { get; init; }

    internal static AcmeOrder Read(AcmeResponse response)
    {
        var json = response.Json();
        return new(
            json.Text("status") ?? throw response.Malformed("an order has a status"),
            [.. json.Items("identifiers").Select(identifier => identifier.Text("value")).OfType<string>()],
            [.. json.Texts("authorizations")], json.Text("finalize"))
        {
            Certificate = json.Text("certificate"),
            Error = AcmeProblem.Read(json.Member("error")),
            RetryAfter = response.RetryAfter,
        };
    }
}

/// <summary>An authorization (section 7.1.4).</summary>
internal sealed record AcmeAuthorization(string Status, IReadOnlyList<AcmeChallenge> Challenges, TimeSpan? RetryAfter)
{
    internal static AcmeAuthorization Read(AcmeResponse response)
    {
        var json = response.Json();
        return new(
            json.Text("status") ?? throw response.Malformed("an authorization has a status"),
            [.. json.Items("challenges").Select(AcmeChallenge.Read)], response.RetryAfter);
    }
}

/// <summary>A challenge (section 8). Types that orch does not know may lack any member.</summary>
/// <param name="Token">Null also if it is not base64url: it becomes a path on every proxy.</param>
internal sealed record AcmeChallenge(string? Type, string? Status, string? Url, string? Token, AcmeProblem? Error)
{
    private static readonly SearchValues<char> TokenCharacters =
        SearchValues.Create("-_0123456789ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz");

    internal static AcmeChallenge Read(JsonElement json) => new(
        json.Text("type"), json.Text("status"), json.Text("url"),
        json.Text("token") is { Length: > 0 and <= 256 } token && !token.AsSpan().ContainsAnyExcept(TokenCharacters) ? token : null,
        AcmeProblem.Read(json.Member("error")));
}

/// <summary>The period in which the authority suggests to renew a certificate (RFC 9773, section 4.2).</summary>
internal sealed record RenewalWindow(DateTimeOffset Start, DateTimeOffset End, TimeSpan? RetryAfter)
{
    internal static RenewalWindow Read(AcmeResponse response)
    {
        var window = response.Json().Member("suggestedWindow");
        return (window.Time("start"), window.Time("end")) is ({ } start, { } end) && start < end
            ? new(start, end, response.RetryAfter)
            : throw response.Malformed("a suggested window has a start and a later end");
    }
}
