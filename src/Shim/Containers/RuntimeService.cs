using System.Collections.Immutable;
using Microsoft.Win32.SafeHandles;
using Orchestrator.Runtime;
using Orchestrator.Runtime.Wire;
using Orchestrator.Shared.Model.Json;

namespace Orchestrator.Shim.Containers;

/// <summary>The shim's service for containers.</summary>
internal sealed partial class RuntimeService(LocalRuntime runtime) : IShimService
{
    public string Name => ContainerOperations.ServiceName;

    public bool ReturnsAtOnce(string operation) => operation == ContainerOperations.Exec;

    public Task HandleAsync(
        string operation, ReadOnlyMemory<byte> request, Func<ReadOnlyMemory<byte>, ValueTask> reply, CancellationToken stop) =>
        HandleAsync(operation, new ShimMessage(request), message => reply(message.Payload), stop);

    public async Task HandleAsync(string operation, ShimMessage message, Func<ShimMessage, ValueTask> reply, CancellationToken stop)
    {
        message.Close(); // no operation takes files
        var request = message.Payload;
        try
        {
            switch (operation)
            {
                case ContainerOperations.Start:
                    var started = await runtime.StartAsync(Read(request, RuntimeJson.LaunchRequest), stop);
                    await RespondAsync(new RuntimeReply { Started = started });
                    break;
                case ContainerOperations.Signal:
                    var signal = Read(request, RuntimeJson.SignalRequest);
                    await runtime.SignalAsync(signal.Id, signal.Number, stop);
                    await RespondAsync(new RuntimeReply());
                    break;
                case ContainerOperations.Delete:
                    await runtime.DeleteAsync(Read(request, RuntimeJson.SignalRequest).Id, stop);
                    await RespondAsync(new RuntimeReply());
                    break;
                case ContainerOperations.List:
                    await RespondAsync(new RuntimeReply { Containers = await runtime.ListAsync(stop) });
                    break;
                case ContainerOperations.Exits:
                    await foreach (var exit in runtime.WatchExitsAsync(stop))
                        await RespondAsync(new RuntimeReply { Exit = exit });
                    break;
                case ContainerOperations.Exec:
                    await ExecAsync(Read(request, RuntimeJson.ExecRequest), (result, files) => reply(Message(result, files)), stop);
                    break;
                case ContainerOperations.Attach:
                    await AttachAsync(
                        Read(request, RuntimeJson.SignalRequest).Id, (result, files) => reply(Message(result, files)), stop);
                    break;
                case ContainerOperations.HoldInput:
                    await HoldInputAsync(
                        Read(request, RuntimeJson.SignalRequest).Id, (result, files) => reply(Message(result, files)), stop);
                    break;
                case ContainerOperations.MarkInputFinal:
                    var final = Read(request, RuntimeJson.StdioSessionRequest);
                    await runtime.Sessions.MarkInputFinalAsync(final.Id, final.Session);
                    await RespondAsync(new RuntimeReply());
                    break;
                case ContainerOperations.Resize:
                    var size = Read(request, RuntimeJson.ResizeRequest);
                    await runtime.ResizeAsync(size.Id, size.Rows, size.Columns, stop);
                    await RespondAsync(new RuntimeReply());
                    break;
                case ContainerOperations.SignalExec:
                    var kill = Read(request, RuntimeJson.ExecSignalRequest);
                    runtime.Execs.Signal(kill.Id, kill.ExecId, kill.Number);
                    await RespondAsync(new RuntimeReply());
                    break;
                case ContainerOperations.Pause:
                    await runtime.PauseAsync(Read(request, RuntimeJson.SignalRequest).Id, stop);
                    await RespondAsync(new RuntimeReply());
                    break;
                case ContainerOperations.Resume:
                    await runtime.ResumeAsync(Read(request, RuntimeJson.SignalRequest).Id, stop);
                    await RespondAsync(new RuntimeReply());
                    break;
                case ContainerOperations.Update:
                    var update = Read(request, RuntimeJson.UpdateRequest);
                    await RespondAsync(new RuntimeReply { Warnings = await runtime.UpdateAsync(update.Id, update.Resources, stop) });
                    break;
                case ContainerOperations.OutOfMemory:
                    await foreach (var id in runtime.WatchOutOfMemoryAsync(stop))
                        await RespondAsync(new RuntimeReply { OutOfMemory = id });
                    break;
                case ContainerOperations.Usage:
                    await RespondAsync(
                        new RuntimeReply
                        {
                            Usage = await runtime.ReadUsageAsync(Read(request, RuntimeJson.SignalRequest).Id, stop),
                        });
                    break;
                case ContainerOperations.Processes:
                    await RespondAsync(
                        new RuntimeReply
                        {
                            Processes = await runtime.ListProcessesAsync(Read(request, RuntimeJson.SignalRequest).Id, stop),
                        });
                    break;
                default:
                    throw new ShimException($"The runtime has no operation '{operation}'.");
            }
        }
        catch (RuntimeException refused)
        {
            await RespondAsync(new RuntimeReply { Failure = refused.Message, FailureExitCode = refused.ExitCode });
        }

        ValueTask RespondAsync(RuntimeReply result) => reply(Message(result, []));
    }

    /// <summary>Sends the process with its stdio as open files, and later its exit.</summary>
    private async Task ExecAsync(
        ExecRequest request, Func<RuntimeReply, ImmutableArray<SafeFileHandle>, ValueTask> result, CancellationToken stop)
    {
        var (exec, stdio) = await runtime.Execs.LaunchAsync(request.Id, request.Launch, stop);
        ValueTask reported;
        try
        {
            // Files are closed here once they have been sent, so that only the daemon has them.
            reported = result(new RuntimeReply { Exec = new ExecStarted(exec.Pid) }, stdio.All);
        }
        finally
        {
            runtime.Execs.Watch(exec); // even while a slow daemon has not received the reply yet
        }
        await reported;
        await result(new RuntimeReply { Exit = await exec.Ended.WaitAsync(stop) }, []);
    }

    private static ShimMessage Message(RuntimeReply result, ImmutableArray<SafeFileHandle> files) =>
        new(RuntimeJson.RuntimeReply.Write(result), files);

    private static T Read<T>(ReadOnlyMemory<byte> request, JsonType<T> type) =>
        type.Read(request.Span) ?? throw new ShimException("The request is null.");
}
