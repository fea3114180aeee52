using System.Globalization;
using Orchestrator.Manager.Routes.State.Certificates;

namespace Orchestrator.Manager.Routes.DnsRecords;

/// <summary>Changes records at a provider's API, through lexicon, which takes one record a call.</summary>
internal sealed class LexiconProvider(Lexicon lexicon, string provider, ProviderLogin login) : IDnsProvider
{
    /// <summary>Each call is made even if another one has failed, because some providers refuse a call that is repeated.</summary>
    public async Task ChangeAsync(RecordChange change, CancellationToken stop)
    {
        DnsException? first = null;
        var removesFirst = change.Kept.Count > 0 || change.Added.Count == 0;
        await RunAllAsync("delete", removesFirst ? change.Removed : []);
        if (await RunAllAsync("create", change.Added) > 0 && !removesFirst)
            await RunAllAsync("delete", change.Removed);
        if (first is not null)
            throw first;

        async Task<int> RunAllAsync(string action, IReadOnlyList<DnsRecord> records)
        {
            var done = 0;
            foreach (var record in records)
            {
                try
                {
                    await RunAsync(action, change, record, stop);
                    done++;
                }
                catch (DnsException failure)
                {
                    first ??= failure;
                }
            }

            return done;
        }
    }

    /// <summary>lexicon assumes that the zone is the registered domain. A deeper zone needs the flag <c>--delegated</c>.</summary>
    private async Task RunAsync(string action, RecordChange change, DnsRecord record, CancellationToken stop)
    {
        var domain = change.Name.StartsWith("*.", StringComparison.Ordinal) ? change.Name[2..] : change.Name;
        string[] delegated = change.Zone.AsSpan().Count('.') > 1 ? [$"--delegated={change.Zone}"] : [];
        string[] ttl = record.Type == RecordType.Txt ? [] : [string.Create(CultureInfo.InvariantCulture, $"--ttl={login.Ttl}")];
        await lexicon.RunAsync(
            $"the DNS provider {provider}",
            [
                .. delegated, provider, action, domain.Replace("_acme-challenge.", "", StringComparison.Ordinal),
                record.TypeName, $"--name={change.Name}.", $"--content={record.Value}", .. ttl, "--output=QUIET",
            ],
            login, stop);
    }
}
