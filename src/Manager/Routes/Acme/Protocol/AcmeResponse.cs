using System.Text.Json;

namespace Orchestrator.Manager.Routes.Acme.Protocol;

/// <summary>An authority's response, read to its end.</summary>
internal sealed record AcmeResponse(string Url, int Status, byte[] Body)
{
    internal string? Location { get; init; }
    internal string? Nonce { get; init; }
    internal TimeSpan? RetryAfter { get; init; }

    /// <summary>The next page of a list.</summary>
    internal string? Next { get; init; }

    /// <summary>The problem document of a response that is not a success.</summary>
    internal AcmeProblem? Problem => Status >= 300 && ParseObject() is { } json ? AcmeProblem.Read(json) : null;

    /// <exception cref="AcmeException">The body is not a JSON object.</exception>
    internal JsonElement Json() => ParseObject() ?? throw Malformed("it is not a JSON object");

    /// <exception cref="AcmeException">The status is not a success.</exception>
    internal AcmeResponse EnsureSuccess()
    {
        if (Status is >= 200 and < 300)
            return this;
        var problem = Problem;
        var fault = Status == 429 || problem?.Type == "rateLimited" ? AcmeFault.RateLimited
            : Status is >= 400 and < 500 && problem?.Type != "badNonce" ? AcmeFault.Refused
            : AcmeFault.Unavailable;
        throw new AcmeException(fault, problem is null ? $"{Url} responds with status {Status}" : $"the authority reports: {problem}")
        {
            ProblemType = problem?.Type,
            Status = Status,
            RetryAfter = RetryAfter,
        };
    }

    internal AcmeException Malformed(string reason) => new(AcmeFault.Unavailable, $"the response of {Url} is not ACME: {reason}");

    private JsonElement? ParseObject()
    {
        try
        {
            return JsonElement.Parse(Body) is { ValueKind: JsonValueKind.Object } parsed ? parsed : null;
        }
        catch (JsonException)
        {
            return null; // the caller reports the status, or that the body is not ACME
        }
    }
}
