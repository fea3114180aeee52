using Orchestrator.Shared.Model.Json;
using System.CommandLine;
using Orchestrator.Cli.Client;

namespace Orchestrator.Cli.Commands.Stacks;

/// <summary><c>orch stack maintenance on|off</c></summary>
internal static class StackMaintenanceCommands
{
    internal static Command Create(Shell shell) => Flags.Group(
        "maintenance", "Show visitors a maintenance page in place of a stack",
        Switch(shell, "on", "Respond to the stack's routes with 503 and a page; its tasks keep running", HttpMethod.Post),
        Switch(shell, "off", "Forward the requests of the stack's routes again", HttpMethod.Delete));

    private static Command Switch(Shell shell, string name, string description, HttpMethod method)
    {
        var stack = Flags.One("STACK");
        return new Command(name, description).WithAction(shell, [stack], async (call, stop) =>
        {
            var given = StackDeploy.Name(call.Get(stack));
            try
            {
                var links = await call.Client.SendRawAsync(
                    method, $"/orch/stacks/{EngineClient.Name(given)}/maintenance?links=1", null,
                    body => body.Length == 0 ? [] : ModelJson.Read<IReadOnlyList<string>>(body), stop);
                if (links.Count > 0)
                    await call.WarnAsync(["A browser that opens a host's link gets past the maintenance:", .. links]);
            }
            catch (EngineException e) when (e.IsUnknownRoute)
            {
                throw new CommandException("the maintenance of a stack needs orch 0.12.0 on every manager: upgrade the managers first");
            }

            await shell.Out.WriteLineAsync(given);
            return 0;
        });
    }
}
