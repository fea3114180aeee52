using Orchestrator.Shared.Http;

namespace Orchestrator.Cli.Client;

/// <summary>The headers that say for whom a call is made.</summary>
/// <param name="address">See <see cref="CallAudit.ClientAddressHeader"/>.</param>
internal sealed class AccessHeaders(string? token, string? address, bool isRedacted)
{
    internal string Lines => string.Concat(List().Select(header => $"{header.Key}: {header.Value}\r\n"));

    internal void AddTo(HttpRequestMessage request)
    {
        foreach (var (name, value) in List())
            request.Headers.TryAddWithoutValidation(name, value);
    }

    private IEnumerable<KeyValuePair<string, string>> List()
    {
        if (token is not null)
            yield return new("Authorization", $"Bearer {token}");
        if (address is not null)
            yield return new(CallAudit.ClientAddressHeader, address);
        if (isRedacted)
            yield return new(ApiRequest.RedactHeader, "1");
    }
}
