using System.Net;
using System.Net.Sockets;
using System.Threading.Channels;
using Microsoft.Extensions.Logging;
using Microsoft.Win32.SafeHandles;
using Orchestrator.Linux;
using Orchestrator.Proxy.Listening;
using Orchestrator.Proxy.Storage;
using Orchestrator.Proxy.Tcp;
using Orchestrator.Shared.Hosting;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Formats;
using Orchestrator.Shared.Protocol;

namespace Orchestrator.Proxy.Control;

internal enum RetireReason
{
    HandedOver,
    Stopped,
}

/// <summary>The owner of the table, its files and the listening sockets. It carries out one call at a time.</summary>
internal sealed class ProxyController(ProxyParts parts, PortListeners ports, TableFiles files, ILogger log) : IDisposable
{
    private const int MaxProblems = 100;

    private static readonly TimeSpan CommitTimeout = TimeSpan.FromSeconds(30);

    private readonly AsyncLock changeLock = new();
    private readonly AsyncLock syncing = new();
    private readonly CancellationTokenSource erased = new();
    private readonly TaskCompletionSource<RetireReason> retired = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private readonly DateTimeOffset startedAt = parts.Clock.Time.GetUtcNow();
    private SharedListener? control;

    /// <summary>Completes when the proxy has closed its listening sockets.</summary>
    internal Task<RetireReason> Retired => retired.Task;

    /// <summary>Cancelled by a stop call, which also reaches a proxy that has handed over.</summary>
    internal CancellationToken Erased => erased.Token;

    internal Predecessor? Predecessor { get; private set; }

    /// <summary>The services whose requests wait for a first task.</summary>
    internal ChannelReader<ServiceId> Held => parts.Table.Backends.Held.Reader;

    /// <summary>The part of the start that needs root: gets the table and the sockets, from a running proxy if there is one.</summary>
    internal async Task OpenAsync(string directory)
    {
        if (await Predecessor.RequestAsync(directory, parts.Clock.Time, log) is { Sockets: [var controlSocket, .. var sockets] } handover)
        {
            (Predecessor, control) = (handover.From, new(controlSocket));
            foreach (var socket in sockets)
                ports.Add(new(socket));
            _ = files.Load();
            if (handover.Reply.Table is { } table)
                parts.Table.Apply(table);
            parts.AccessLog.Import(handover.Reply.Entries);
        }
        else
        {
            LoadTable();
            using var folder = FileOps.OpenDirectory(directory);
            File.Delete(ControlConnection.PathIn(folder));
            var bound = UnixListener.Bind(ControlConnection.PathIn(folder));
            UnixListener.Listen(bound);
            control = new(bound);
        }

        await ports.ReconcileAsync(parts.Table.Ports);
    }

    /// <summary>
    /// Both proxies accept clients for a moment. Calls are only accepted after the predecessor has retired.
    /// </summary>
    internal async Task StartAsync(Action<Socket> acceptCall)
    {
        ports.Start();
        if (Predecessor is not null)
        {
            await Predecessor.CommitAsync();
            log.TookOver();
        }

        control!.Start(acceptCall, parts.Clock.Time, log);
    }

    internal async Task<ControlReply> ExecuteAsync(ControlRequest request, ControlConnection connection, bool isSuccessor)
    {
        using var heldLock = await changeLock.AcquireAsync(CancellationToken.None);
        if (Retired.IsCompleted && !isSuccessor)
            return new() { Moved = true };
        return request.Call switch
        {
            ControlCall.Apply when request.Changes is { } changes => await ApplyAsync(request, changes),
            ControlCall.Status or ControlCall.Listen => await ReportAsync(connection),
            ControlCall.InFlight when IPAddress.TryParse(request.Address, out var address) =>
                new() { InFlight = parts.Table.Backends.CountInFlight(address) + ((await PassOnAsync(request))?.InFlight ?? 0) },
            ControlCall.RequestCounts => new()
            {
                RequestCounts = [.. (await PassOnAsync(request))?.RequestCounts ?? [], .. parts.Table.Backends.TakeRequestCounts()],
            },
            ControlCall.CloseConnections when IPAddress.TryParse(request.Address, out var own) => await CloseAsync(request, own),
            ControlCall.Stop => await EraseAsync(request),
            _ => new() { Error = $"the call is unknown to release {Release.Version}, or lacks its argument" },
        };
    }

    /// <summary>Runs after the reply and beside other calls, so that a slow disk delays neither a task's stop nor a change.</summary>
    internal async Task SyncAsync()
    {
        using var heldLock = await syncing.AcquireAsync(CancellationToken.None);
        if (!Retired.IsCompleted)
            files.Sync();
    }

    /// <summary>Gives a successor the table and the sockets, and retires when it serves. Returns false if this proxy goes on.</summary>
    internal async Task<bool> HandOverAsync(ControlConnection successor, CancellationToken stop)
    {
        using var heldLock = await changeLock.AcquireAsync(stop);
        using var timeout = new CancellationTokenSource(CommitTimeout, parts.Clock.Time);
        try
        {
            if (Retired.IsCompleted)
                return false;
            var position = 0L;
            var offer = new ControlReply { Table = parts.Table.State.Snapshot(), Entries = parts.AccessLog.Read(new(), ref position) };
            if (await OfferAsync(successor, offer, timeout.Token) is not { Call: ControlCall.Commit })
                throw new IOException("it has ended");
            await RetireAsync(RetireReason.HandedOver);
            await successor.SendAsync(new ControlReply(), stop);
            return true;
        }
        catch (Exception failure) when (failure is IOException or OperationCanceledException && !Retired.IsCompleted)
        {
            log.HandoverAbandoned(failure.Message);
            return false;
        }
    }

    /// <summary>Closes the listening sockets, and keeps the table for the next start.</summary>
    internal async Task StopAsync()
    {
        using var heldLock = await changeLock.AcquireAsync(CancellationToken.None);
        await RetireAsync(RetireReason.Stopped);
    }

    public void Dispose()
    {
        Predecessor?.Dispose();
        parts.Table.Backends.Clear();
        files.Dispose();
        erased.Dispose();
    }

    /// <summary>Sends the sockets in as many replies as they need, and returns the successor's next call.</summary>
    private async Task<ControlRequest?> OfferAsync(ControlConnection successor, ControlReply offer, CancellationToken stop)
    {
        var batches = new Queue<SafeFileHandle[]>(ports.Handles.Prepend(control!.Handle).Chunk(DescriptorSocket.MaxFiles));
        for (var reply = offer; ; reply = new())
        {
            var sockets = batches.Dequeue();
            await successor.SendAsync(reply with { HasMoreSockets = batches.Count > 0 }, sockets, stop);
            var next = await successor.ReceiveAsync<ControlRequest>(stop);
            if (batches.Count == 0 || next is not { Call: ControlCall.MoreSockets })
                return next;
        }
    }

    private void LoadTable()
    {
        try
        {
            // Parsed first, so that the table is the stored one or empty.
            foreach (var change in files.Load().ToList())
                parts.Table.Apply(change);
        }
        catch (IOException failure)
        {
            log.TableUnreadable(failure.Message);
        }

        if (parts.Table.State.Config is not null)
            parts.Table.Readiness.AwaitTable(parts.Clock.Time);
    }

    private async Task<ControlReply> ApplyAsync(ControlRequest request, ProxyChanges changes)
    {
        if (parts.Table.Apply(changes))
            TcpAdmission.CloseRevoked(parts.Connections, parts.Table);
        parts.FollowLogSetting();
        await PassOnAsync(request);

        // The ports and the files of a retired proxy are its successor's.
        if (Retired.IsCompleted)
            return new();
        await ports.ReconcileAsync(parts.Table.Ports);
        ports.Start();
        files.Write(changes, parts.Table.State);
        return new() { MissingPorts = ports.Missing };
    }

    /// <summary>Takes the listening sockets that came with the call, and tries again what has failed before.</summary>
    private async Task<ControlReply> ReportAsync(ControlConnection connection)
    {
        var table = parts.Table;
        foreach (var socket in connection.TakeFiles())
            ports.Add(new(socket));
        await ports.ReconcileAsync(table.Ports);
        ports.Start();
        files.Repair(table.State);
        string?[] own = [files.Problem, parts.LogFile.Problem, parts.Overload.FindProblem(parts.Clock.Now)];
        string[] problems = [.. own.OfType<string>(), .. table.FindProblems(parts.Clock)];
        var status = new ProxyStatus
        {
            Version = Release.Version, Pid = Environment.ProcessId, StartedAt = startedAt,
            HttpPort = ports.Has(table.Settings.HttpPort) ? table.Settings.HttpPort : null,
            HttpsPort = ports.Has(table.Settings.HttpsPort) ? table.Settings.HttpsPort : null,
            TcpPorts = [.. table.TcpPorts.Where(ports.Has)], ClosedTcpPorts = [.. table.TcpPorts.Where(port => !ports.Has(port))],
            Routes = table.Routes.All.Count(), Connections = parts.Connections.Count,
            Problems = [.. problems.Take(MaxProblems).Select(ControlCharacters.Escape)],
            Traffic = [.. table.ReadTraffic()], Canaries = [.. table.Backends.Canaries],
            Ejections = [.. table.Backends.ListEjections(parts.Clock.Now).DistinctBy(ejection => ejection.ServiceId)],
        };
        return new() { Status = status, MissingPorts = ports.Missing };
    }

    private async Task<ControlReply> CloseAsync(ControlRequest request, IPAddress own)
    {
        parts.Connections.CloseAt(own);
        await PassOnAsync(request);
        return new();
    }

    private async Task<ControlReply> EraseAsync(ControlRequest request)
    {
        if (!Retired.IsCompleted)
            files.Erase();
        await RetireAsync(RetireReason.Stopped);
        await PassOnAsync(request);
        await erased.CancelAsync();
        return new();
    }

    private async Task<ControlReply?> PassOnAsync(ControlRequest request) =>
        Predecessor is null ? null : await Predecessor.CallAsync(request);

    private async Task RetireAsync(RetireReason reason)
    {
        if (Retired.IsCompleted)
            return;
        await ports.ReconcileAsync([]);
        if (control is not null)
            await control.DisposeAsync();
        parts.Connections.IsRetiring = true;
        retired.SetResult(reason);
    }
}
