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
            var output = ReceiveAsync(connection, shell.RawOut, stop);
            var input = SendAsync(shell, connection, stop);
            if (await Task.WhenAny(output, input) == input)
                await input;
            await output; // a read of stdin that is still pending ends with this process
            return 0;
        });

    private static async Task SendAsync(Shell shell, DaemonConnection connection, CancellationToken stop)
    {
        await using var input = shell.OpenInput();
        await input.CopyToAsync(connection.Stream, stop);
        connection.CloseInput();
    }

    private static async Task ReceiveAsync(DaemonConnection connection, Stream output, CancellationToken stop)
    {
        try
        {
            await connection.Stream.CopyToAsync(output, stop);
        }
        catch (IOException e) when (connection.IsEnd(e))
        {
            // All output has been passed on.
        }
    }
}
