using System.Net.Sockets;
using System.Security.Authentication;
using Microsoft.Extensions.Logging;
using Orchestrator.Shared.Hosting;
using Orchestrator.Shared.Model.Engine;
using Orchestrator.Worker.Engine.Containers.Logs;

namespace Orchestrator.Worker.Engine.Containers.Forwarding;

/// <summary>
/// Sends one container's log to its destination. It reads the files that the shim writes, so the container never waits for a receiver.
/// Lines that could not be sent stay in the files, also while no daemon runs. After a crash a few lines may be sent twice.
/// </summary>
internal sealed class LogForwarder(string id, LogDestination destination, LogPaths paths, DirectoryWatch watch, LoopServices services)
{
    private const int MaxLinesPerCheckpoint = 1000;

    private readonly TimeProvider time = services.Time;
    private readonly ILogger log = services.Log;
    private bool gapLogged;

    /// <summary>Whether the destination cannot be reached at the moment.</summary>
    internal bool IsUnreachable { get; private set; }

    /// <summary>Receives the reason when the destination cannot be reached, and null when it takes lines again.</summary>
    internal Action<string?> ReachabilityChanged { get; init; } = _ => { };

    /// <summary>Sends the existing lines and then new ones, until the log has ended and all of it was sent.</summary>
    internal async Task RunAsync(Task ended, CancellationToken stop)
    {
        for (var failures = 1; ; failures++)
        {
            try
            {
                await FollowAsync(ended, stop);
                return;
            }
            catch (OperationCanceledException) when (stop.IsCancellationRequested)
            {
                return;
            }
            catch (Exception e) when (!LoopWork.EndsProcess(e))
            {
                log.ContainerWorkFailed(e, id, "sending its log");
            }

            await Task.Delay(destination.Retries.Delay(failures, jitter: 0), time, stop)
                .ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }
    }

    private async Task FollowAsync(Task ended, CancellationToken stop)
    {
        using var changes = watch.Subscribe(Path.GetDirectoryName(paths.Log)!);
        using var mark = new ForwardingCheckpoint(paths.Checkpoint);
        using var connection = new LogConnection(destination.Address, destination.Tls, time) { Timeouts = destination.Timeouts };
        await using var trail = await RotatingLogReader.FromAsync(paths.Log, LogCodec.For(Runtime.LogFormat.Compact), mark.Cursor, stop);
        while (true)
        {
            var isOver = ended.IsCompleted;
            await SendAllAsync(trail, connection, mark, stop);
            if (isOver)
                return;
            await LogReader.WaitAsync(changes, ended, stop);
        }
    }

    private async Task SendAllAsync(RotatingLogReader trail, LogConnection connection, ForwardingCheckpoint mark, CancellationToken stop)
    {
        var unmarked = 0;
        ContainerLogCursor? sent = null;
        try
        {
            while (await trail.NextAsync(stop) is { } record)
            {
                if (trail.HasGap && !gapLogged)
                    log.LogHasGap(id, destination.Address.ToString());
                gapLogged |= trail.HasGap;
                await SendAsync(connection, record, stop);
                sent = trail.Cursor;
                if (++unmarked % MaxLinesPerCheckpoint == 0)
                    mark.Set(sent.Value);
            }
        }
        finally
        {
            if (sent is { } last)
                mark.Set(last);
        }
    }

    private async Task SendAsync(LogConnection connection, LogRecord record, CancellationToken stop)
    {
        IReadOnlyList<ReadOnlyMemory<byte>> message;
        try
        {
            message = destination.Encoder.Encode(record);
        }
        catch (InvalidDataException e)
        {
            log.LineIsLost(id, destination.Address.ToString(), e.Message);
            return;
        }

        for (var attempt = 1; ; attempt++)
        {
            try
            {
                await connection.SendAsync(message, destination.Encoder.ExpectedAck, stop);
                if (IsUnreachable)
                {
                    log.LogResumed(id, destination.Address.ToString());
                    ReachabilityChanged(null);
                }

                IsUnreachable = false;
                return;
            }
            catch (SocketException e) when (e.SocketErrorCode == SocketError.MessageSize || attempt > destination.MaxRetries)
            {
                log.LineIsLost(id, destination.Address.ToString(), e.Message);
                return;
            }
            catch (Exception e) when (e is SocketException or IOException or AuthenticationException)
            {
                if (!IsUnreachable)
                {
                    log.LogWaits(id, destination.Address.ToString(), e.Message);
                    ReachabilityChanged(e.Message);
                }

                IsUnreachable = true;
            }

            await Task.Delay(destination.Retries.Delay(attempt, jitter: 0), time, stop);
        }
    }
}

/// <summary>The files with which the forwarder of one container's log works.</summary>
/// <param name="Log">The newest file of the log.</param>
/// <param name="Checkpoint">
/// The file that records how much was sent. It is not in the log's directory, because that directory is watched for changes.
/// </param>
internal readonly record struct LogPaths(string Log, string Checkpoint);
