using System.CommandLine;
using Orchestrator.Cli.Commands.Progress;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Formats;
using Orchestrator.Shared.Settings;

namespace Orchestrator.Cli.Commands.Services;

/// <summary><c>orch service restart</c>: a forced update that changes nothing else, not even the image behind a tag.</summary>
internal static class ServiceRestartCommand
{
    internal static Command Create(Shell shell)
    {
        var detach = Flags.Switch("--detach", "Exit immediately instead of waiting for the service to converge", "-d");
        var (quiet, names) = (Flags.Quiet("Suppress progress output"), Flags.Several("SERVICE"));
        return new Command("restart", "Restart one or more services by replacing their tasks, using their rolling update settings")
            .WithAction(shell, [detach, quiet, names], async (call, stop) =>
        {
            var wait = new ServiceWaiter(call) { Quiet = call.Get(quiet), OffersRollback = false };
            var ids = new List<string>();
            var code = await call.EachAsync(call.Get(names), async name =>
            {
                var service = await call.ServiceAsync(name, stop);
                await wait.RecordBaselineAsync(Flags.Filters(null, ("service", service.Id.Value)), stop);
                await ServiceUpdateCommand.SendAsync(call, service, Restart(service), stop);
                ids.Add(service.Id.Value);
                await call.Shell.Out.WriteLineAsync(name);
                await call.WarnAsync(ListWarnings(service.Spec));
            });
            return call.Get(detach) || ids.Count == 0 ? code : Math.Max(code, await wait.WaitAsync(ids, "orch service ls", stop));
        });
    }

    private static List<string> ListWarnings(ServiceSpec spec) =>
        spec.Mode.Replicated?.Replicas == 0 && AutoscaleOptions.Effective(spec) is null
            ? [$"WARNING: {spec.Name} has no replicas to restart. Start one: orch service scale {ShellQuoting.Quote(spec.Name)}=1"]
            : [];

    private static ServiceSpec Restart(Service service)
    {
        var (spec, name) = (service.Spec, ShellQuoting.Quote(service.Spec.Name));
        if (ScheduleOptions.Effective(spec) is not null)
            throw new CommandException($"{spec.Name} runs on a schedule. To run it now: orch service run {name}");
        if (service.IsStopped)
            throw new CommandException($"{spec.Name} is stopped. Start it with: orch stack start {ShellQuoting.Quote(spec.Labels[StackSpec.NamespaceLabel])}");
        return spec with { TaskTemplate = spec.TaskTemplate.WithPinnedImage() with { ForceUpdate = spec.TaskTemplate.ForceUpdate + 1 } };
    }
}
