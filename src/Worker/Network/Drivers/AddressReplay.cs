using System.Collections.Immutable;
using Microsoft.Extensions.Logging;
using Orchestrator.Runtime.Plugins;
using Orchestrator.Worker.Network.State;

namespace Orchestrator.Worker.Network.Drivers;

/// <summary>
/// Repeats the requests for ranges and addresses after a start of the daemon, for address drivers that ask for it because they keep no
/// record. Any thread may use this object.
/// </summary>
internal sealed class AddressReplay(PluginHost plugins, ILogger log)
{
    private static readonly TimeSpan CallTimeout = TimeSpan.FromSeconds(10);

    private readonly Lock guard = new();

    /// <summary>The allocations that each driver made before the start, and may have forgotten.</summary>
    private readonly Dictionary<string, ImmutableArray<PluginHold>> due = new(StringComparer.Ordinal);

    private readonly Dictionary<string, Task> running = new(StringComparer.Ordinal);

    /// <param name="kept">What is still in use.</param>
    internal void Recover(IEnumerable<PluginHold> kept)
    {
        lock (guard)
        {
            foreach (var driver in kept.Where(hold => hold.AddressDriver is not null)
                .GroupBy(hold => hold.AddressDriver!, StringComparer.Ordinal))
                due[driver.Key] = [.. driver.OrderByDescending(hold => hold.IsNetwork)];
        }
    }

    /// <summary>Completes when the driver knows what it gave before the start.</summary>
    /// <exception cref="PluginException">The driver does not answer.</exception>
    internal Task EnsureAsync(string driver)
    {
        lock (guard)
        {
            if (!due.TryGetValue(driver, out var given))
                return Task.CompletedTask;
            if (!running.TryGetValue(driver, out var replay) || replay.IsFaulted)
                running[driver] = replay = ReplayAsync(driver, given);
            return replay;
        }
    }

    /// <summary>Informs the drivers that answer now.</summary>
    internal async Task ReplayPendingAsync()
    {
        string[] drivers;
        lock (guard)
            drivers = [.. due.Keys];
        foreach (var driver in drivers)
        {
            try
            {
                await EnsureAsync(driver);
            }
            catch (PluginException e) when (e.Fault != PluginFault.Refused)
            {
                // The plugin host has logged that it is not available. The next call tries again.
            }
        }
    }

    private async Task ReplayAsync(string name, ImmutableArray<PluginHold> given)
    {
        var driver = new AddressDriver(await plugins.GetNowAsync(name, AddressDriver.Kind, CancellationToken.None), CallTimeout);
        if ((await driver.CapabilitiesAsync()).RequiresRequestReplay)
        {
            foreach (var hold in given)
            {
                foreach (var pool in hold.Pools)
                    await AskAsync(
                        hold, () => driver.RequestPoolAsync(hold.Space, pool.Prefix.ToString(), pool.Range, hold.AddressOptions));
                foreach (var address in hold.Addresses)
                    await AskAsync(hold, () => driver.RequestAddressAsync(address.Pool, address.Address.ToString()));
            }
        }

        lock (guard)
            due.Remove(name);
    }

    private async Task AskAsync(PluginHold hold, Func<Task> request)
    {
        try
        {
            await request();
        }
        catch (PluginException e) when (e.Fault == PluginFault.Refused)
        {
            log.AddressesNotReplayed(hold.Network, e.Message);
        }
    }
}
