using System.Text;
using Orchestrator.Cli.Client;
using Orchestrator.Cli.Commands;
using Orchestrator.Daemon.Offline;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Engine;
using Orchestrator.Shared.Model.Json;

namespace Orchestrator.Server.Import.Transfer;

/// <summary>A running container of the <see cref="HelperImage"/>. Its operations are execs, whose output goes into no log.</summary>
internal sealed class HelperContainer(EngineClient client, string id, TimeProvider time)
{
    private static readonly TimeSpan ExitTimeout = TimeSpan.FromSeconds(30), PollInterval = TimeSpan.FromMilliseconds(20);

    /// <summary>Returns the operation's output.</summary>
    /// <exception cref="CommandException">It failed.</exception>
    internal async Task<byte[]> RunAsync(HelperOperation operation, string folder, CancellationToken stop)
    {
        using var output = new MemoryStream();
        var (exec, connection) = await StartAsync(operation, folder, stop);
        await using (connection)
        {
            var error = await ReadAsync(connection, bytes => output.WriteAsync(bytes, stop).AsTask(), stop);
            return await FindFailureAsync(exec, error, stop) is { } failure ? throw new CommandException(failure) : output.ToArray();
        }
    }

    /// <summary>Connects the output of an operation here to the input of one there, and the other way round.</summary>
    /// <param name="sent">Receives the size of each part that goes to the other container.</param>
    /// <exception cref="CommandException">One of them failed.</exception>
    internal async Task ConnectAsync(
        HelperOperation operation, HelperContainer other, HelperOperation others, string folder, Action<int> sent, CancellationToken stop)
    {
        var (theirExec, theirs) = await other.StartAsync(others, folder, stop);
        await using (theirs)
        {
            var (ourExec, ours) = await StartAsync(operation, folder, stop);
            await using (ours)
            {
                var errors = await Task.WhenAll(ForwardAsync(ours, theirs, sent, stop), ForwardAsync(theirs, ours, _ => { }, stop));
                var failure = await other.FindFailureAsync(theirExec, errors[1], stop) ?? await FindFailureAsync(ourExec, errors[0], stop);
                if (failure is not null)
                    throw new CommandException(failure);
            }
        }
    }

    private static async Task<string> ForwardAsync(UpgradedConnection from, UpgradedConnection to, Action<int> sent, CancellationToken stop)
    {
        try
        {
            return await ReadAsync(from, WriteAsync, stop);
        }
        finally
        {
            to.CloseInput();
        }

        async Task WriteAsync(ReadOnlyMemory<byte> bytes)
        {
            try
            {
                await to.Stream.WriteAsync(bytes, stop);
                sent(bytes.Length);
            }
            catch (IOException)
            {
                // The other operation has ended, and its exit code says why. This one ends when its input does.
            }
        }
    }

    /// <summary>Returns the standard error.</summary>
    private static async Task<string> ReadAsync(UpgradedConnection from, Func<ReadOnlyMemory<byte>, Task> output, CancellationToken stop)
    {
        using var error = new MemoryStream();
        try
        {
            await LogDemultiplexer.CopyAsync(
                from.Stream, (kind, bytes) => kind == 2 ? error.WriteAsync(bytes, stop).AsTask() : output(bytes), stop);
        }
        catch (IOException e) when (from.IsEnd(e))
        {
            // All output has been read.
        }

        return Encoding.UTF8.GetString(error.ToArray()).Trim();
    }

    private async Task<(string Exec, UpgradedConnection Connection)> StartAsync(
        HelperOperation operation, string folder, CancellationToken stop)
    {
        var request = new ExecCreateRequest
        {
            AttachStdin = true, AttachStdout = true, AttachStderr = true, Cmd = HelperImage.Command(operation, folder),
        };
        var exec = await client.SendAsync<ExecCreateRequest, IdReply>(HttpMethod.Post, $"/containers/{id}/exec", request, stop);
        return (exec.Id, await client.HijackAsync($"/exec/{exec.Id}/start", ModelJson.Write(new ExecStartRequest()), stop));
    }

    /// <summary>The output can end before the daemon has the exit code.</summary>
    private async Task<string?> FindFailureAsync(string exec, string error, CancellationToken stop)
    {
        for (var began = time.GetTimestamp(); time.GetElapsedTime(began) < ExitTimeout; await Task.Delay(PollInterval, time, stop))
        {
            if (await client.GetAsync<ExecInspect>($"/exec/{exec}/json", stop) is { Running: false, ExitCode: { } code })
                return code == 0 ? null : error.Length > 0 ? error : $"the program in container {id[..12]} exited with code {code}";
        }

        return $"the connection to container {id[..12]} ended before its program did";
    }
}
