using System.Collections.Concurrent;
using Orchestrator.Manager.Routes.Acme.Protocol;
using Orchestrator.Manager.Routes.DnsRecords;
using Orchestrator.Manager.Routes.State.Certificates;

namespace Orchestrator.Manager.Routes.Acme;

/// <summary>Sets and removes the TXT records of DNS-01. A record counts as set when its zone's own servers have it.</summary>
/// <param name="open">Opens the call's provider.</param>
internal sealed class DnsChallenges(DnsHooks hooks, Func<DnsHookCall, DnsAccess> open, TimeProvider time)
{
    /// <summary>Some providers need 15 minutes.</summary>
    internal static readonly TimeSpan MaxPropagation = TimeSpan.FromMinutes(20);

    /// <summary>The wait for a provider whose servers cannot be asked.</summary>
    private static readonly TimeSpan BlindWait = TimeSpan.FromSeconds(30);

    /// <summary>A hook has waited itself.</summary>
    private static readonly TimeSpan MaxHookPropagation = TimeSpan.FromMinutes(3);

    private static readonly TimeSpan PollInterval = TimeSpan.FromSeconds(2);

    /// <summary>The change that is under way for each record's name.</summary>
    private readonly ConcurrentDictionary<string, Task> changing = new(StringComparer.Ordinal);

    internal static DnsChallenges Create(IReadOnlyList<string> ownClient, TimeProvider time) => new(
        new(DnsHooks.DefaultDirectory, time), call => DnsAccess.Open(call.Provider!, call.Login, new(call.Image, ownClient, time), time),
        time);

    /// <exception cref="AcmeException">The call has failed, or the record is not served in time.</exception>
    internal async Task RunAsync(DnsHookCall call, CancellationToken stop)
    {
        try
        {
            await (call.Provider is null ? RunHookAsync(call, stop) : RunProviderAsync(call, open(call), stop));
        }
        catch (DnsException failure)
        {
            throw new AcmeException(AcmeFault.Local, failure.Message, failure) { RetryAfter = failure.RetryAfter };
        }
    }

    /// <summary>A manager that has no resolver, and reaches its provider through an HTTP proxy, goes on without the zone.</summary>
    private static async Task<ChallengeRecord> LocateAsync(DnsHookCall call, ZoneLookup lookup, CancellationToken stop)
    {
        var record = new ChallengeRecord(call.Record.TrimEnd('.'), call.Value, null);
        try
        {
            var name = await lookup.FollowAsync(record.Name, stop);
            return record with { Name = name, Zone = await lookup.FindZoneAsync(name, stop) };
        }
        catch (DnsException)
        {
            return record;
        }
    }

    private async Task RunHookAsync(DnsHookCall call, CancellationToken stop)
    {
        await hooks.RunAsync(call, stop);
        if (call.Action == DnsHookCall.PresentAction
            && await LocateAsync(call, ZoneLookup.For(ProviderLogin.Read(null, null)), stop) is { Zone: { } zone } record)
            await WaitAsync(record, zone, MaxHookPropagation, stop);
    }

    /// <summary>
    /// A domain and its wildcard share one record. A provider's change reads the record's values and writes all of them, so of two at
    /// once one would be lost. The next change begins when the name servers have this one, because a provider's reads may lag too.
    /// </summary>
    private async Task RunProviderAsync(DnsHookCall call, DnsAccess access, CancellationToken stop)
    {
        var record = await LocateAsync(call, access.Lookup, stop);
        var own = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        while (changing.GetOrAdd(record.Name, own.Task) is var other && other != own.Task)
            await other.WaitAsync(stop);
        try
        {
            await ChangeAsync(call, record, access, stop);
        }
        finally
        {
            changing.TryRemove(record.Name, out _);
            own.SetResult();
        }
    }

    private async Task ChangeAsync(DnsHookCall call, ChallengeRecord record, DnsAccess access, CancellationToken stop)
    {
        var (zone, value) = (record.Zone, new DnsRecord(RecordType.Txt, record.Value));
        if (call.Action != DnsHookCall.PresentAction)
        {
            await access.Provider.ChangeAsync(new(zone?.Name, record.Name) { Removed = [value] }, stop);
            return;
        }

        await access.Provider.ChangeAsync(new(zone?.Name, record.Name) { Added = [value] }, stop);
        await Task.Delay(access.Login.Propagation ?? TimeSpan.Zero, time, stop);
        var late = zone is null ? null : await WaitAsync(record, zone, MaxPropagation, stop);
        if (late is null && access.Login.Propagation is null)
            await Task.Delay(BlindWait, time, stop);

        // The manager may see an internal zone of the same name. That must not let a certificate expire.
        if (late is [_, ..] && !call.IsRenewal)
        {
            throw new DnsException(
                $"the name server {late[0].Server} of {zone!.Name} does not have the TXT record {record.Name} after "
                + $"{MaxPropagation.TotalMinutes:0} minutes. If it is not the provider's, add DNS_RESOLVERS to the provider's secret");
        }
    }

    /// <summary>Returns the servers that lack the record in the end; null if none responds.</summary>
    private async Task<List<ServedValues>?> WaitAsync(ChallengeRecord record, DnsZone zone, TimeSpan limit, CancellationToken stop)
    {
        var (began, hasResponded) = (time.GetTimestamp(), false);
        while (true)
        {
            var servers = await ZoneLookup.ReadAsync(zone, record.Name, RecordType.Txt, stop);
            var late = servers.FindAll(server => !server.Values.Contains(record.Value, StringComparer.Ordinal));
            hasResponded |= servers.Count > 0;
            if (!hasResponded)
                return null;
            if ((servers.Count > 0 && late.Count == 0) || time.GetElapsedTime(began) >= limit)
                return late;
            await Task.Delay(PollInterval, time, stop);
        }
    }

    /// <param name="Zone">Null if DNS could not be asked for it.</param>
    private sealed record ChallengeRecord(string Name, string Value, DnsZone? Zone);
}
