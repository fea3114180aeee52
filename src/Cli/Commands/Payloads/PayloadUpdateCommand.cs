using System.CommandLine;
using Orchestrator.Cli.Client;
using Orchestrator.Cli.Commands.Changes;
using Orchestrator.Cli.Commands.Progress;
using Orchestrator.Cli.Output;
using Orchestrator.Shared.Model;

namespace Orchestrator.Cli.Commands.Payloads;

/// <summary><c>orch secret update</c> and <c>orch config update</c></summary>
internal static class PayloadUpdateCommand
{
    internal static Command Create(Shell shell, string noun)
    {
        var detach = Flags.Switch("--detach", "Exit immediately instead of waiting for the services to converge", "-d");
        var quiet = Flags.Quiet("Suppress progress output");
        var name = Flags.One(noun.ToUpperInvariant());
        var file = new Argument<string?>("FILE|-") { Arity = ArgumentArity.ZeroOrOne };
        return new Command("update", $"Replace the content of a {noun} from a file or STDIN, and update the services that use it")
            .WithAction(shell, [detach, quiet, name, file], async (call, stop) =>
        {
            var data = await PayloadCommands.DataAsync(call, noun, call.Get(file), stop);
            var wait = new ServiceWaiter(call) { Quiet = call.Get(quiet) };
            if (!call.Get(detach) && await UsersAsync(call, noun, call.Get(name), stop) is { Length: > 0 } users)
                await wait.RecordBaselineAsync(Flags.Filters(null, users), stop);
            var reply = await call.Client.SendAsync<PayloadData, StackReply>(
                HttpMethod.Put, $"/orch/{noun}s/{EngineClient.Name(call.Get(name))}/data", new() { Data = data }, stop);
            await PlanText.WriteAsync(call, reply, call.Get(quiet) ? TerminalWriter.Discard : shell.Out, stop);
            List<string> services = [.. reply.Changes.Where(c => c.Kind == "service").Select(c => c.Id)];
            return call.Get(detach) || services.Count == 0 ? 0 : await wait.WaitAsync(services, "orch service ls", stop);
        });
    }

    /// <summary>A filter of tasks for each service that uses a version of the secret or config.</summary>
    private static async Task<(string, string)[]> UsersAsync(Invocation call, string noun, string reference, CancellationToken stop)
    {
        var path = $"/{noun}s/{EngineClient.Name(reference)}";
        var name = noun == "secret"
            ? (await call.Client.GetAsync<Secret>(path, stop)).Spec.Name
            : (await call.Client.GetAsync<Config>(path, stop)).Spec.Name;
        return
        [
            .. from service in await call.Client.GetAsync<IReadOnlyList<Service>>("/services", stop)
               let container = service.Spec.TaskTemplate.ContainerSpec ?? new()
               where container.Secrets.Any(r => r.SecretName == name) || container.Configs.Any(r => r.ConfigName == name)
               select ("service", service.Id.Value),
        ];
    }
}
