using System.Runtime.CompilerServices;
using Microsoft.Win32.SafeHandles;
using Orchestrator.Linux;
using Orchestrator.Proxy.Control;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Protocol;

namespace Orchestrator.Proxy;

/// <summary>
/// The daemon's side of a proxy's control socket. Each call has a connection of its own, so calls may overlap, and they follow a handover.
/// A call throws an <see cref="IOException"/> if no proxy runs or the proxy dies. Only its token limits its time.
/// </summary>
/// <remarks>
/// A proxy without privileges cannot bind ports below 1024. <see cref="ApplyAsync"/> and <see cref="StatusAsync"/> therefore bind the ports
/// that it lacks in this process and pass them on. A change of ports needs no restart, and every call tries a taken port again.
/// </remarks>
/// <param name="directory">As in <c>orch proxy --dir</c>.</param>
public sealed class ProxyClient(string directory, TimeProvider time)
{
    private static readonly TimeSpan DrainPollInterval = TimeSpan.FromMilliseconds(20);

    /// <summary>
    /// Returns when the change is in force: no new request can start on a removed backend. Callers keep changes in order.
    /// </summary>
    public Task ApplyAsync(ProxyChanges changes, CancellationToken stop) =>
        CallWithPortsAsync(new(ControlCall.Apply) { Changes = changes }, stop);

    /// <summary>Null: no proxy runs.</summary>
    public async Task<ProxyStatus?> StatusAsync(CancellationToken stop)
    {
        try
        {
            var (reply, problems) = await CallWithPortsAsync(new(ControlCall.Status), stop);
            var status = reply.Status ?? throw new IOException("the proxy's reply has no status");
            return status with { Problems = [.. problems, .. status.Problems] };
        }
        catch (ProxyNotRunningException)
        {
            return null;
        }
    }

    /// <summary>Returns when no request is in flight to the address. An open WebSocket or stream is such a request.</summary>
    public async Task DrainAsync(string address, CancellationToken stop)
    {
        while ((await CallAsync(new(ControlCall.InFlight) { Address = address }, [], stop)).InFlight > 0)
            await Task.Delay(DrainPollInterval, time, stop);
    }

    /// <inheritdoc cref="ControlCall.CloseConnections"/>
    public Task CloseConnectionsAsync(string address, CancellationToken stop) =>
        CallAsync(new(ControlCall.CloseConnections) { Address = address }, [], stop);

    /// <summary>The requests of autoscaled services since the last call. A service may be listed twice after a handover.</summary>
    public async Task<IReadOnlyList<RequestCount>> TakeRequestCountsAsync(CancellationToken stop) =>
        (await CallAsync(new(ControlCall.RequestCounts), [], stop)).RequestCounts;

    /// <summary>Waits until requests are held for services that scale to zero, and returns these services.</summary>
    public async Task<IReadOnlyList<ServiceId>> WaitForHeldRequestsAsync(CancellationToken stop) =>
        (await CallAsync(new(ControlCall.Held), [], stop)).Held;

    /// <summary>The entries of the access log, the oldest first.</summary>
    public async IAsyncEnumerable<AccessLogEntry> ReadLogAsync(AccessLogQuery query, [EnumeratorCancellation] CancellationToken stop)
    {
        // A follower asks again after a handover, for what came after its last entry.
        for (var began = time.GetUtcNow(); ; query = query with { Tail = null, Since = began })
        {
            using var connection = await ConnectAsync(stop);
            await connection.SendAsync(new ControlRequest(ControlCall.Log) { Query = query }, stop);
            while (await connection.ReceiveAsync<ControlReply>(stop) is { Moved: false } reply)
            {
                foreach (var entry in reply.Entries)
                {
                    began = entry.Time;
                    yield return entry;
                }

                if (!query.Follow)
                    yield break;
            }
        }
    }

    /// <summary>
    /// Returns when the proxy has closed its ports and erased its table. It exits when its open requests have ended. Does nothing if no
    /// proxy runs.
    /// </summary>
    public async Task StopAsync(CancellationToken stop)
    {
        try
        {
            await CallAsync(new(ControlCall.Stop), [], stop);
        }
        catch (ProxyNotRunningException)
        {
            // It has stopped already.
        }
    }

    private async Task<(ControlReply Reply, List<string> Problems)> CallWithPortsAsync(ControlRequest request, CancellationToken stop)
    {
        var reply = await CallAsync(request, [], stop);
        var problems = new List<string>();
        foreach (var port in reply.MissingPorts)
        {
            using var listener = Bind(port, problems);
            if (listener is not null)
                reply = await CallAsync(new(ControlCall.Listen), [listener], stop);
        }

        return (reply, problems);
    }

    private static SafeFileHandle? Bind(int port, List<string> problems)
    {
        try
        {
            return TcpListeners.Open(port);
        }
        catch (LinuxException failure)
        {
            problems.Add($"the proxy cannot {failure.Message}");
            return null;
        }
    }

    private async Task<ControlReply> CallAsync(ControlRequest request, SafeFileHandle[] attached, CancellationToken stop)
    {
        while (true)
        {
            using var connection = await ConnectAsync(stop);
            if (await connection.CallAsync(request, attached, stop) is { Moved: false } reply)
                return reply;
        }
    }

    private async Task<ControlConnection> ConnectAsync(CancellationToken stop) =>
        await ControlConnection.ConnectAsync(directory, stop) ?? throw new ProxyNotRunningException(directory);
}

/// <summary>No proxy listens on the directory's control socket.</summary>
public sealed class ProxyNotRunningException(string directory) : IOException($"no proxy runs in {directory}");
