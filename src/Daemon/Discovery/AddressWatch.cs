using Orchestrator.Daemon.Identity;
using Orchestrator.Linux.Netlink;
using Orchestrator.Shared.Hosting;
using Orchestrator.Shared.Model.Formats;

namespace Orchestrator.Daemon.Discovery;

/// <summary>Follows the host's addresses while the daemon runs: a lease may come after the daemon's start, or change later.</summary>
internal sealed class AddressWatch(IdentityHolder identity, LoopServices services)
{
    /// <summary>A DHCP client adds the new address and deletes the former one in either order, and sets the routes afterwards.</summary>
    private static readonly TimeSpan SettleTime = TimeSpan.FromMilliseconds(300);

    /// <param name="applied">The identity with which the node's other parts have started.</param>
    /// <param name="apply">Puts new addresses into effect. It is repeated if it fails.</param>
    internal async Task RunAsync(NodeIdentity applied, Func<CancellationToken, Task> apply, CancellationToken stop)
    {
        var work = new LoopWork("addresses", services.Time, services.Log);
        using var monitor = NetlinkMonitor.OpenAddresses();
        for (var isDue = true; ; isDue = await WaitAsync(monitor, stop))
        {
            if (isDue)
                work.Try("following the host's addresses", () => identity.FollowAddresses());
            if (Addresses(identity.Current) == Addresses(applied))
                continue;
            await work.UntilDoneAsync("using the host's new address", async () =>
            {
                var own = identity.Current;
                await apply(stop);
                if (own.Address != applied.Address)
                    services.Log.AddressChanged(own.Address, applied.Address);
                applied = own;
            }, stop);
        }
    }

    private static (string, string, string?) Addresses(NodeIdentity own) => (own.ClusterAddr, own.DataPathAddr, own.BoundAddr);

    /// <summary>Returns whether the node's address may have changed. Containers' links have link-local ones.</summary>
    private async Task<bool> WaitAsync(NetlinkMonitor monitor, CancellationToken stop)
    {
        using (var ends = CancellationTokenSource.CreateLinkedTokenSource(stop))
        {
            await Task.WhenAny(monitor.WaitAsync(), identity.Followed.WaitAsync(ends.Token));
            await ends.CancelAsync();
        }

        await Task.Delay(SettleTime, services.Time, stop);
        var hasChanged = false;
        var isComplete = monitor.Drain(message => hasChanged |= !IsLinkScope(message.Body));
        return (hasChanged || !isComplete) && LacksAddress(identity.Current);
    }

    /// <summary>Costs less than reading all links, of which a host with many containers has thousands.</summary>
    private static bool LacksAddress(NodeIdentity own) => own.NamedAddress is not null
        || new[] { own.BoundAddr ?? own.Address, own.DataPathAddr }
            .Any(text => AddressText.TryRead(text, out var address) && !NodeAddresses.IsOnInterface(address));

    /// <summary>Reads <c>ifa_scope</c> of a new or a deleted address, rtnetlink(7).</summary>
    private static bool IsLinkScope(ReadOnlySpan<byte> body) => body is [_, _, _, 253, ..];
}
