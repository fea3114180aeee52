using System.Collections.Concurrent;
using Orchestrator.Manager.Routes.State.Certificates;
using Orchestrator.Shared.Routes;

namespace Orchestrator.Manager.Routes.DnsRecords.Providers;

/// <summary>
/// A provider whose API orch calls itself, because lexicon misses its bare domains, wildcards or errors.
/// A change reads the name's records, writes their whole set, and reads it back.
/// </summary>
internal sealed class ApiProvider(string provider, IRecordApi api, int ttl) : IDnsProvider
{
    private const int TextTtl = 120;

    /// <summary>The ids of zones. A failure empties it, because a zone that is made again has another id.</summary>
    private readonly ConcurrentDictionary<string, string> zones = new(StringComparer.Ordinal);

    /// <summary>A change spends seconds waiting for the provider, and makes few calls in that time.</summary>
    internal bool HasSlowChanges => api is HetznerApi;

    /// <summary>Null for another provider, and for a login that only lexicon can use.</summary>
    /// <param name="connect">Makes the handler for a request.</param>
    internal static ApiProvider? Open(string provider, ProviderLogin login, Func<HttpMessageHandler> connect, TimeProvider time)
    {
        var transport = new ApiTransport(provider, login, connect, time);
        IRecordApi? api = provider switch
        {
            DnsProviders.Cloudflare => CloudflareApi.Open(transport, login),
            DnsProviders.DigitalOcean => DigitalOceanApi.Open(transport, login),
            DnsProviders.Hetzner => HetznerApi.Open(transport, login, time),
            DnsProviders.Route53 => Route53Api.Open(transport, login, time),
            _ => null,
        };
        return api is null ? null : new(provider, api, login.Ttl);
    }

    /// <exception cref="DnsException">The provider has failed, or lacks the zone.</exception>
    internal async Task<List<ApiRecord>> ListAsync(string zone, string name, CancellationToken stop) =>
        await ListAsync(await LocateAsync(zone, name, stop), stop);

    public Task ChangeAsync(RecordChange change, CancellationToken stop) => TryChangeAsync(change, stop);

    /// <summary>Returns false, and changes nothing, if somebody has pointed the name elsewhere.</summary>
    /// <exception cref="DnsException">The change has failed, or a part of it.</exception>
    internal async Task<bool> TryChangeAsync(RecordChange change, CancellationToken stop)
    {
        var name = await LocateAsync(change.Zone, change.Name, stop);
        var listed = await ListAsync(name, stop);
        if (RecordSetPlan.IsForeign(listed, change))
            return false;
        var plan = Plan(listed);
        if (plan.Found.SequenceEqual(plan.Wanted))
            return true;
        try
        {
            await api.WriteAsync(name, plan, stop);
        }
        catch (DnsException failure) when (failure.RetryAfter is null && plan.FindRemovals() is not null)
        {
            // A provider that refuses an addition, as for a quota, must not keep the address of a dead node.
            if (Plan(await ListAsync(name, stop)).FindRemovals() is { } removals)
                await api.WriteAsync(name, removals, stop);
            throw;
        }

        var after = Plan(await ListAsync(name, stop)).Found;
        return plan.HasSameValues(after) ? true : throw new DnsException(
            $"the DNS provider {provider} has confirmed a change of {name.Name}, but lists {Describe(after)} "
            + $"in place of {Describe(plan.Wanted)}");

        RecordSetPlan Plan(List<ApiRecord> records) => RecordSetPlan.Create(records, change, change.IsText ? TextTtl : ttl);
    }

    private static string Describe(List<ApiRecord> records) =>
        records.Count == 0 ? "nothing" : string.Join(", ", records.Select(one => one.Record.Value));

    private async Task<List<ApiRecord>> ListAsync(ApiName name, CancellationToken stop)
    {
        try
        {
            return await api.ListAsync(name, stop);
        }
        catch (DnsException)
        {
            zones.Clear();
            throw;
        }
    }

    /// <summary>Without the zone's name, it takes the longest end of the name that the provider has.</summary>
    private async Task<ApiName> LocateAsync(string? zone, string name, CancellationToken stop)
    {
        var labels = name.Split('.');
        var ends = Enumerable.Range(0, labels.Length - 1).Select(first => string.Join('.', labels, first, labels.Length - first));
        foreach (var candidate in zone is null ? ends.Where(end => end[0] is not ('_' or '*')) : [zone])
        {
            if ((zones.GetValueOrDefault(candidate) ?? await api.FindZoneAsync(candidate, stop)) is { } id)
                return new(zones[candidate] = id, candidate, name);
        }

        throw new DnsException($"the login of the DNS provider {provider} has no zone {zone ?? $"for {name}"}");
    }
}
