using System.CommandLine;
using Orchestrator.Cli.Client;

namespace Orchestrator.Cli.Commands.Systems;

/// <summary>
/// <c>orch system dial-stdio</c>: connects stdin and stdout to the daemon. Clients on other hosts call it through ssh
/// (<see cref="Client.Ssh.EngineSsh"/>), docker's too.
/// </summary>
internal static class DialCommand
{
    internal static Command Create(Shell shell) =>
        new Command("dial-stdio", "Proxy the stdio stream to the daemon connection. Should not be invoked manually.")
        {
            Hidden = true,
        }.WithAction(
            shell, [], async (call, stop) =>
        {
            using var connection = call.Client.Connect(stop);
            var output = RunOnOwnThread(() => Receive(connection, shell.RawOut), stop);
            var input = RunOnOwnThread(() => Send(shell, connection), stop);
            if (await Task.WhenAny(output, input) == input)
                await input;
            await output; // a read of stdin that is still pending ends with this process
            return 0;
        });

    /// <summary>Blocking calls wake one thread for each piece of an upload. Asynchronous calls would wake two or three.</summary>
    private static Task RunOnOwnThread(Action copy, CancellationToken stop) =>
        Task.Factory.StartNew(copy, stop, TaskCreationOptions.LongRunning, TaskScheduler.Default).WaitAsync(stop);

    private static void Send(Shell shell, DaemonConnection connection)
    {
        using var input = shell.OpenInput();
        input.CopyTo(connection.Stream);
        connection.CloseInput();
    }

    private static void Receive(DaemonConnection connection, Stream output)
    {
        try
        {
            connection.Stream.CopyTo(output);
        }
        catch (IOException e) when (connection.IsEnd(e))
        {
            // All output has been passed on.
        }
    }
}
