using Orchestrator.Shared.Model.Json;
using System.CommandLine;
using Orchestrator.Cli.Client;

namespace Orchestrator.Cli.Commands.Stacks;

/// <summary><c>orch stack maintenance on|off</c></summary>
internal static class StackMaintenanceCommands
{
    internal static Command Create(Shell shell) => Flags.Group(
        "maintenance", "Turn a stack's maintenance page on or off",
        Switch(shell, "on", "Serve a maintenance page (HTTP 503) on the stack's routes; its tasks keep running", HttpMethod.Post),
        Switch(shell, "off", "Resume normal traffic on the stack's routes", HttpMethod.Delete));

    private static Command Switch(Shell shell, string name, string description, HttpMethod method)
    {
        var stack = Flags.One("STACK");
        return new Command(name, description).WithAction(shell, [stack], async (call, stop) =>
        {
            var given = StackDeploy.Name(call.Get(stack));
            var links = await call.Client.SendRawAsync(
                method, $"/orch/stacks/{EngineClient.Name(given)}/maintenance?links=1", null,
                body => body.Length == 0 ? [] : ModelJson.Read<IReadOnlyList<string>>(body), stop);
            if (links.Count > 0)
                await call.WarnAsync(["To bypass the maintenance page, open the host's link in a browser:", .. links]);

            await shell.Out.WriteLineAsync(given);
            return 0;
        });
    }
}
