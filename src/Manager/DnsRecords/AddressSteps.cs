using Orchestrator.Manager.State;
using Orchestrator.Manager.State.Routes;

namespace Orchestrator.Manager.DnsRecords;

/// <summary>The steps for one name that call others. Each returns the name's records, with its failure if it has one.</summary>
internal interface IAddressSteps
{
    /// <summary>The provider is the operator's own server, which has no rate limit.</summary>
    bool HasOwnServer { get; }

    Task<AddressRecords> ObserveAsync(ClusterState state, AddressRecords records, CancellationToken stop);

    Task<AddressRecords> ChangeAsync(AddressRecords records, AddressChange change, CancellationToken stop);
}

/// <param name="now">The time of the <see cref="LeaderClock"/>.</param>
internal sealed class AddressSteps(DnsAccess access, Func<DateTimeOffset> now) : IAddressSteps
{
    public bool HasOwnServer => access.Login.Server is not null;

    public Task<AddressRecords> ObserveAsync(ClusterState state, AddressRecords records, CancellationToken stop) =>
        TryAsync(records, async () =>
        {
            var zone = await access.Lookup.FindZoneAsync(records.Host, stop);
            var (first, second) = (
                await ZoneLookup.ReadAsync(zone, records.Host, RecordType.A, stop),
                await ZoneLookup.ReadAsync(zone, records.Host, RecordType.Aaaa, stop));
            if (first.Count == 0 || second.Count == 0)
                throw new DnsException($"no name server of the zone {zone.Name} responds to the leading manager");
            var found = AddressRecordPlan.Sorted(first.Concat(second).SelectMany(server => server.Values));
            return AddressRecordPlan.Observe(state, records, first.Exists(server => server.IsAlias) ? null : found, now());
        });

    public Task<AddressRecords> ChangeAsync(AddressRecords records, AddressChange change, CancellationToken stop) =>
        TryAsync(records, async () =>
        {
            var zone = (await access.Lookup.FindZoneAsync(records.Host, stop)).Name;
            foreach (var address in change.Added)
                await access.Provider.AddAsync(DnsRecord.ForAddress(zone, records.Host, address), stop);
            foreach (var address in change.Removed)
                await access.Provider.RemoveAsync(DnsRecord.ForAddress(zone, records.Host, address), stop);
            return AddressRecordPlan.Confirm(records, change, now(), TimeSpan.FromSeconds(access.Login.Ttl));
        });

    private static async Task<AddressRecords> TryAsync(AddressRecords records, Func<Task<AddressRecords>> step)
    {
        try
        {
            return await step();
        }
        catch (DnsException failure)
        {
            return records with { Error = failure.Message };
        }
    }
}
