using Orchestrator.Manager.Routes.DnsRecords.Providers;
using Orchestrator.Manager.Routes.State;
using Orchestrator.Manager.State;
using Orchestrator.Shared.Model.Formats;

namespace Orchestrator.Manager.Routes.DnsRecords;

/// <summary>The steps for one name that call others. Each returns the name's records, with its failure if it has one.</summary>
internal interface IAddressSteps
{
    /// <summary>The provider is the operator's own server, which has no rate limit.</summary>
    bool HasOwnServer { get; }

    /// <inheritdoc cref="ApiProvider.HasSlowChanges"/>
    bool HasSlowChanges { get; }

    /// <summary>The end of the provider's last Retry-After. Its rate limit is for the login, so this holds for all names.</summary>
    DateTimeOffset? PausedUntil { get; }

    Task<AddressRecords> ObserveAsync(ClusterState state, AddressRecords records, CancellationToken stop);

    Task<AddressRecords> ChangeAsync(AddressRecords records, AddressChange change, CancellationToken stop);
}

/// <param name="now">The time of the <see cref="LeaderClock"/>.</param>
internal sealed class AddressSteps(DnsAccess access, Func<DateTimeOffset> now) : IAddressSteps
{
    private readonly Lock guard = new();
    private DateTimeOffset? pausedUntil;

    public bool HasOwnServer => access.Login.Server is not null;

    public bool HasSlowChanges => access.Provider is ApiProvider { HasSlowChanges: true };

    public DateTimeOffset? PausedUntil
    {
        get
        {
            lock (guard)
                return pausedUntil;
        }
    }

    public Task<AddressRecords> ObserveAsync(ClusterState state, AddressRecords records, CancellationToken stop) =>
        TryAsync(records, async () =>
        {
            var zone = await access.Lookup.FindZoneAsync(records.Host, stop);
            var isOwn = records.Owner == RecordOwner.Cluster;
            var wildcard = isOwn || records.Host == zone.Name ? null : AddressRecordPlan.FindWildcard(state, records.Host);
            var inherited = wildcard is null ? null : await ReadAsync(zone, wildcard, stop);
            var found = await ReadAsync(zone, records.Host, stop);
            var isInherited = inherited is not null && inherited.Alias == found.Alias
                && inherited.Addresses.SequenceEqual(found.Addresses, StringComparer.Ordinal);

            // Name servers hide a proxied record and an alias of Route 53, and show a wildcard's records as the name's own.
            var isAsStored = isOwn && found.Addresses.SequenceEqual(records.Served, StringComparer.Ordinal);
            var mayHaveRecords = found.Addresses.Count > 0 || records.Owner == RecordOwner.Other;
            if (access.Provider is ApiProvider api && found.Alias is null && mayHaveRecords && !isAsStored)
            {
                var listed = await api.ListAsync(zone.Name, records.Host, stop);
                isInherited = inherited is not null && listed.TrueForAll(one => one.Record.Type == RecordType.Txt);
                found = Unmask(found, listed, records.Owner);
            }

            return isInherited ? new() { Host = records.Host }
                : AddressRecordPlan.Observe(state, records, found, now()) with { IsPublicZone = IsPublic(zone, records.Host) };
        });

    public Task<AddressRecords> ChangeAsync(AddressRecords records, AddressChange change, CancellationToken stop) =>
        TryAsync(records, async () =>
        {
            var zone = await access.Lookup.FindZoneAsync(records.Host, stop);
            var wanted = new RecordChange(zone.Name, records.Host)
            {
                Added = DnsRecord.ForAddresses(change.Added), Removed = DnsRecord.ForAddresses(change.Removed),
                Kept = DnsRecord.ForAddresses(records.Served.Except(change.Added.Concat(change.Removed), StringComparer.Ordinal)),
            };
            if (access.Provider is not ApiProvider api)
                await access.Provider.ChangeAsync(await FindKeptAsync(zone, wanted, stop), stop);
            else if (!await api.TryChangeAsync(wanted, stop))
                return new() { Host = records.Host, Owner = RecordOwner.Other, Mismatch = "somebody has pointed it elsewhere" };
            return AddressRecordPlan.Confirm(records, change, now(), TimeSpan.FromSeconds(access.Login.Ttl));
        });

    private static async Task<FoundAddresses> ReadAsync(DnsZone zone, string host, CancellationToken stop)
    {
        var (first, second) = (
            await ZoneLookup.ReadAsync(zone, host, RecordType.A, stop), await ZoneLookup.ReadAsync(zone, host, RecordType.Aaaa, stop));
        if (first.Count == 0 || second.Count == 0)
            throw new DnsException($"no name server of the zone {zone.Name} responds to the leading manager");
        return new(AddressRecordPlan.Sorted(first.Concat(second).SelectMany(server => server.Values)))
        {
            Alias = first.Select(server => server.Alias).FirstOrDefault(alias => alias is not null),
            IsResolved = first.TrueForAll(HasValues) || second.TrueForAll(HasValues),
        };

        static bool HasValues(ServedValues server) => server.Values.Count > 0;
    }

    /// <summary>For the cluster's own names the name servers count, because they show a change that has not arrived.</summary>
    private static FoundAddresses Unmask(FoundAddresses served, List<ApiRecord> listed, RecordOwner owner)
    {
        if (listed.Find(one => one.Record.Type == RecordType.Cname) is { } alias)
            return served with { Alias = alias.Record.Value };
        var addresses = AddressRecordPlan.Sorted(listed.Where(one => one.Record.Type != RecordType.Txt).Select(one => one.Record.Value));
        var isListed = listed.Exists(one => one.IsProxied) || (owner != RecordOwner.Cluster && addresses.Count > 0);
        return isListed ? served with { Addresses = addresses } : served;
    }

    /// <summary>An adopted address is added like a new one, which lexicon may refuse. A removal needs an address that stays.</summary>
    private async Task<RecordChange> FindKeptAsync(DnsZone zone, RecordChange change, CancellationToken stop)
    {
        if (HasOwnServer || change is not { Kept: [], Added: [_, ..], Removed: [_, ..] })
            return change;
        var served = await ReadAsync(zone, change.Name, stop);
        return change with { Kept = [.. change.Added.Where(record => served.Addresses.Contains(record.Value, StringComparer.Ordinal))] };
    }

    /// <summary>The zone of a name server of the operator's is private if the internet cannot ask any of its servers.</summary>
    private bool IsPublic(DnsZone zone, string host) => !HostNames.IsPrivate(host) && (access.Provider is ApiProvider
        ? access.Login.IsPrivateZone != true
        : zone.Servers.Any(server => !AddressScope.IsPrivate(server.Address)));

    private async Task<AddressRecords> TryAsync(AddressRecords records, Func<Task<AddressRecords>> step)
    {
        try
        {
            return await step();
        }
        catch (DnsException failure)
        {
            if (now() + failure.RetryAfter is { } end)
            {
                lock (guard)
                    pausedUntil = pausedUntil > end ? pausedUntil : end;
            }

            return records with { Error = failure.Message };
        }
    }
}
