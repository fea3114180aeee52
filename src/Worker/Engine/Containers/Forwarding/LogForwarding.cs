using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Engine;
using Orchestrator.Shared.Validation;
using Orchestrator.Worker.Engine.Containers.Plan;

namespace Orchestrator.Worker.Engine.Containers.Forwarding;

/// <summary>The forwarders of this host's containers, one for each whose log driver sends lines elsewhere.</summary>
internal sealed class LogForwarding(ContainerServices services, DirectoryWatch watch) : IAsyncDisposable
{
    /// <summary>
    /// The maximum time that a removal waits until the rest of the log is sent. It does not wait for a destination that cannot be reached.
    /// </summary>
    private static readonly TimeSpan FlushTimeout = TimeSpan.FromSeconds(5);

    private readonly Lock guard = new();
    private readonly Dictionary<string, Running> running = new(StringComparer.Ordinal);
    private bool closing;

    /// <summary>Notifies the readers that follow a log on this host.</summary>
    internal DirectoryWatch Watch => watch;

    private sealed record Running(LogForwarder Forwarder, string Address, CancellationTokenSource Stop, Task Done);

    /// <summary>Starts to send the log of a new run of the container.</summary>
    /// <param name="ended">Completes when nothing more will be written.</param>
    /// <exception cref="InvalidContainerException">The container's log cannot be sent from this host.</exception>
    internal void Begin(StoredContainer container, Task ended)
    {
        if (Destination(container) is not { } destination)
            return;
        Check(container, destination);
        Send(container, destination, ended);
    }

    /// <summary>Continues to send a container's log where the previous daemon stopped.</summary>
    internal void Resume(StoredContainer container, Task ended)
    {
        if (Destination(container) is { } destination)
            Send(container, destination, ended);
    }

    private LogDestination? Destination(StoredContainer container) =>
        LogDestination.For(container, services.Facts.Hostname, services.Time.LocalTimeZone);

    private void Send(StoredContainer container, LogDestination destination, Task ended)
    {
        var directory = new ContainerDirectory(services.Root, container.Id);
        var paths = new LogPaths(LogPlan.TargetFor(directory, container).Path, directory.File("log.sent"));
        var forwarder = new LogForwarder(container.Id, destination, paths, watch, new(services.Time, services.Log))
        {
            ReachabilityChanged = reason => services.Conditions.Set(
                ConditionTypes.ExportFailing, container.Name,
                reason is null ? null : $"the log of container {container.Name} cannot be sent to {destination.Address}: {reason}"),
        };
        lock (guard)
        {
            if (closing)
                return;
            // The forwarder of the previous run may still have lines to send. Both record their progress in the same file, so they run one
            // after the other.
            var former = running.GetValueOrDefault(container.Id);
            var stop = former?.Stop ?? new CancellationTokenSource();
            running[container.Id] = new Running(forwarder, destination.Address.ToString(), stop, Task.Run(async () =>
            {
                if (former is not null)
                    await former.Done;
                await forwarder.RunAsync(ended, stop.Token);
                forwarder.ReachabilityChanged(null);
            }));
        }
    }

    /// <summary>Called before a container's log is deleted. Sends the rest of the log if the destination accepts it soon.</summary>
    internal async Task EndAsync(string id)
    {
        Running? last;
        lock (guard)
            running.Remove(id, out last);
        if (last is null)
            return;
        if (!last.Forwarder.IsUnreachable)
            await last.Done.WaitAsync(FlushTimeout, services.Time).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        if (!last.Done.IsCompleted)
            services.Log.LogEndIsLost(id, last.Address);
        await last.Stop.CancelAsync();
        await last.Done;
        last.Stop.Dispose();
    }

    /// <summary>Stops all forwarders. The next daemon continues where they stopped.</summary>
    public async ValueTask DisposeAsync()
    {
        Running[] all;
        lock (guard)
        {
            closing = true;
            all = [.. running.Values];
            running.Clear();
        }

        foreach (var one in all)
            await one.Stop.CancelAsync();
        foreach (var one in all)
        {
            await one.Done;
            one.Stop.Dispose();
        }

        watch.Dispose();
    }

    /// <summary>
    /// Refuses a socket or a certificate that does not exist on this host. A receiver on another host is not checked, because it may start
    /// later.
    /// </summary>
    private static void Check(StoredContainer container, LogDestination destination)
    {
        var path = destination.Address.Path;
        if (path.Length > 0 && !destination.AllowsMissingSocket && !File.Exists(path))
        {
            var missing = container.HostConfig.LogConfig!.Type switch
            {
                LogOptions.Journald => "journald is not enabled on this host",
                LogOptions.Fluentd => "no Fluentd listens on this host",
                _ => "no syslog daemon listens on this host",
            };
            throw Refused($"{missing}: there is no {path}");
        }

        try
        {
            destination.Tls?.Read(destination.Address.Host);
        }
        catch (IOException e)
        {
            throw Refused(e.Message);
        }
    }

    private static InvalidContainerException Refused(string reason) =>
        new("HostConfig.LogConfig", $"failed to initialize logging driver: {reason}");
}
