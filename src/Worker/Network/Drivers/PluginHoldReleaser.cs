using Microsoft.Extensions.Logging;
using Orchestrator.Runtime.Plugins;
using Orchestrator.Worker.Network.State;

namespace Orchestrator.Worker.Network.Drivers;

/// <summary>
/// Asks plugins to release the holds that nothing uses any more. A plugin that cannot be reached is asked again later, so neither a
/// container's end nor a network's removal waits for it.
/// </summary>
internal sealed class PluginHoldReleaser(PluginHoldStore holds, PluginHost plugins, ILogger log)
{
    private static readonly TimeSpan CallTimeout = TimeSpan.FromSeconds(10);

    /// <summary>Releases one hold. Does nothing if it does not exist.</summary>
    internal async Task ReleaseHoldAsync(string? id)
    {
        if (id is null)
            return;
        holds.MarkUnused(id);
        if (await TryAsync(id) is { } reason && holds.Find(id) is { } hold)
            log.PluginNotNotified(hold.Network, reason);
    }

    /// <summary>Releases the unused holds of one network, or of all.</summary>
    internal async Task ReleaseUnusedAsync(string? networkId = null)
    {
        var away = new HashSet<string?>(StringComparer.Ordinal);
        foreach (var hold in holds.Unused.Where(hold => networkId is null || hold.NetworkId == networkId).OrderBy(hold => hold.IsNetwork))
        {
            // One plugin that does not answer costs its time once, not for each hold.
            if (!away.Contains(hold.Driver ?? hold.AddressDriver) && await TryAsync(hold.Id) is not null)
                away.Add(hold.Driver ?? hold.AddressDriver);
        }
    }

    /// <summary>Returns why a plugin could not be asked; null: the hold does not exist any more, or another caller deals with it.</summary>
    private async Task<string?> TryAsync(string id)
    {
        if (holds.Take(id) is not { } hold)
            return null;
        try
        {
            if (hold.Driver is not null)
                await DisconnectAsync(
                    hold, new NetworkPluginClient(
                        await plugins.GetNowAsync(hold.Driver, NetworkPluginClient.Kind, CancellationToken.None), CallTimeout));
            if (hold.AddressDriver is not null)
                await ReleaseAsync(
                    hold, new AddressDriver(
                        await plugins.GetNowAsync(hold.AddressDriver, AddressDriver.Kind, CancellationToken.None), CallTimeout));
            holds.Forget(id);
            return null;
        }
        catch (PluginException away)
        {
            holds.MarkUnused(id);
            return away.Message;
        }
        catch
        {
            holds.MarkUnused(id);
            throw;
        }
    }

    private async Task DisconnectAsync(PluginHold hold, NetworkPluginClient driver)
    {
        if (hold.IsNetwork)
        {
            await AskAsync(hold, () => driver.DeleteAsync(hold.Id));
            return;
        }

        if (hold.Publishes)
            await AskAsync(hold, () => driver.UnpublishAsync(hold.NetworkId, hold.Id));
        await AskAsync(hold, () => driver.LeaveAsync(hold.NetworkId, hold.Id));
        await AskAsync(hold, () => driver.DeleteEndpointAsync(hold.NetworkId, hold.Id));
    }

    private async Task ReleaseAsync(PluginHold hold, AddressDriver driver)
    {
        foreach (var address in hold.Addresses)
            await AskAsync(hold, () => driver.ReleaseAddressAsync(address.Pool, address.Address));
        foreach (var pool in hold.Pools)
            await AskAsync(hold, () => driver.ReleasePoolAsync(pool.Id));
    }

    /// <summary>A plugin that refuses has usually restarted, and does not know the hold. Asking again would not help.</summary>
    private async Task AskAsync(PluginHold hold, Func<Task> call)
    {
        try
        {
            await call();
        }
        catch (PluginException e) when (e.Fault == PluginFault.Refused)
        {
            log.PluginRefused(hold.Network, e.Message);
        }
    }
}
