using System.Globalization;
using Orchestrator.Manager.State.RouteCertificates;

namespace Orchestrator.Manager.DnsRecords;

/// <summary>Changes records at a provider's API, through lexicon.</summary>
internal sealed class LexiconProvider(Lexicon lexicon, string provider, ProviderLogin login) : IDnsProvider
{
    public Task AddAsync(DnsRecord record, CancellationToken stop) => RunAsync("create", record, stop);

    public Task RemoveAsync(DnsRecord record, CancellationToken stop) => RunAsync("delete", record, stop);

    /// <summary>lexicon assumes that the zone is the registered domain. A deeper zone needs the flag <c>--delegated</c>.</summary>
    private async Task RunAsync(string action, DnsRecord record, CancellationToken stop)
    {
        var domain = record.Name.StartsWith("*.", StringComparison.Ordinal) ? record.Name[2..] : record.Name;
        string[] delegated = record.Zone.AsSpan().Count('.') > 1 ? [$"--delegated={record.Zone}"] : [];
        string[] ttl = record.Type == RecordType.Txt ? [] : [string.Create(CultureInfo.InvariantCulture, $"--ttl={login.Ttl}")];
        await lexicon.RunAsync(
            $"the DNS provider {provider}",
            [
                .. delegated, provider, action, domain.Replace("_acme-challenge.", "", StringComparison.Ordinal),
                record.Type.ToString().ToUpperInvariant(), $"--name={record.Name}.", $"--content={record.Value}", .. ttl, "--output=QUIET",
            ],
            login.Lexicon, stop);
    }
}
