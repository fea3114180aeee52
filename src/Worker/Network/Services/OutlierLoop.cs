using Microsoft.Extensions.Logging;
using Orchestrator.Shared.Hosting;
using Orchestrator.Worker.Network.Kernel;
using Orchestrator.Worker.Network.Ports;

namespace Orchestrator.Worker.Network.Services;

/// <summary>The loop that sends new connections, and those that wait for a reply, to backends that do respond.</summary>
/// <param name="publish">Writes the containers' rules and the names again.</param>
internal sealed class OutlierLoop(
    HostKernel kernel, EjectedBackends ejected, PortForwarding forwarding, ServiceAddresses addresses,
    Func<CancellationToken, Task> publish)
{
    /// <summary>Together with <see cref="EjectedBackends.ResponseTimeout"/> less than the second after which a client retries.</summary>
    private static readonly TimeSpan PollInterval = TimeSpan.FromMilliseconds(250);

    /// <summary>While no service has a second backend.</summary>
    private static readonly TimeSpan IdleInterval = TimeSpan.FromSeconds(5);

    private bool hasChoice = true;

    internal Task RunAsync(TimeProvider time, ILogger log, CancellationToken stop) =>
        new LoopWork("network", time, log).ForeverAsync("following who answers", async () =>
        {
            await Task.Delay(hasChoice ? PollInterval : IdleInterval, time, stop);
            (var hasChanged, hasChoice) = await kernel.Thread.RunAsync(() => (Refresh(), ejected.HasChoice));
            if (!hasChanged)
                return;
            await publish(stop);
            await addresses.FlushUnrepliedAsync(await kernel.Thread.RunAsync(addresses.TakeUnreplied));
        }, stop);

    /// <summary>Returns whether the ejected backends have changed.</summary>
    private bool Refresh()
    {
        if (!ejected.Refresh())
            return false;
        forwarding.Apply();
        forwarding.FlushUnreplied();
        return true;
    }
}
