using System.CommandLine;
using Orchestrator.Cli.Client;
using Orchestrator.Cli.Commands.Changes;
using Orchestrator.Cli.Commands.History;
using Orchestrator.Cli.Commands.Inspection;
using Orchestrator.Cli.Commands.Logs;
using Orchestrator.Cli.Commands.Names;
using Orchestrator.Cli.Commands.Progress;
using Orchestrator.Cli.Commands.Tasks;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Formats;

namespace Orchestrator.Cli.Commands.Services;

/// <summary><c>orch service …</c></summary>
internal static class ServiceCommands
{
    /// <param name="next">
    /// The word after <c>service</c>. If it names another command, <c>create</c> and <c>update</c> are left out: building their flags
    /// would take a tenth of its time.
    /// </param>
    internal static Command Create(Shell shell, string? next)
    {
        Command[] others =
        [
            List(shell), Tasks(shell), InspectCommand.For(shell, "service", "services"), Scale(shell),
            HistoryCommand.Create(shell, "service"), ServiceRunCommand.Create(shell), ServiceRunsCommand.Create(shell),
            ServiceLogs.Create(shell), ServiceRollbackCommand.Create(shell), Remove(shell), ServiceRestartCommand.Create(shell),
            UpdateControlCommands.Pause(shell), UpdateControlCommands.Resume(shell), UpdateControlCommands.Promote(shell),
        ];
        var isOther = Array.Exists(others, command => command.Name == next);
        return Flags.Group(
            "service", "Scale, restart, run and inspect individual services",
            isOther ? others : [ServiceCreateCommand.Create(shell), ServiceUpdateCommand.Create(shell), .. others]);
    }

    private static Command List(Shell shell)
    {
        var (filter, format, quiet) = (Flags.Filter(), Flags.Format(), Flags.Quiet("Only display IDs"));
        return new Command("ls", "List services").Also("list").WithAction(shell, [filter, format, quiet], async (call, stop) =>
        {
            var services = await call.ServiceRowsAsync(Flags.Filters(call.Get(filter)), stop);
            await call.WriteAsync(ServiceRow.Listing(noTrunc: false), services, call.FormatOf("servicesFormat", format, quiet));
            return 0;
        });
    }

    private static Command Tasks(Shell shell)
    {
        var (filter, format, noTrunc, quiet) = (Flags.Filter(), Flags.Format(), Flags.NoTrunc(), Flags.Quiet("Only display task IDs"));
        var noResolve = Flags.Switch("--no-resolve", "Do not map IDs to Names");
        var names = Flags.Several("SERVICE");
        return new Command("ps", "List the tasks of one or more services")
            .WithAction(shell, [filter, format, noTrunc, noResolve, quiet, names], async (call, stop) =>
        {
            var found = new List<Service>();
            var code = await call.EachAsync(call.Get(names), async name =>
            {
                try
                {
                    found.Add(await call.ServiceAsync(name, stop));
                }
                catch (EngineException e) when (e.Status == 404 && !call.Get(quiet) && !call.Has(format)) // scripts get exact names
                {
                    if (await call.InterpretAsync(name, stop) is not [_, ..] meant)
                        throw;
                    found.AddRange(meant);
                }
            });
            if (found.Count > 0)
            {
                var filters = Flags.Filters(call.Get(filter), [.. found.Select(service => ("service", service.Id.Value))]);
                var (rows, warnings) = await call.TaskRowsAsync(filters, call.Get(noResolve), stop);
                await call.WriteAsync(
                    TaskRow.Listing(rows, call.Get(noTrunc) || call.Get(quiet), call.Now), rows,
                    call.FormatOf("tasksFormat", format, quiet));
                await call.WarnAsync(call.Has(format) || call.Get(quiet) ? [] : warnings);
                foreach (var line in call.Has(format) || call.Get(quiet) ? [] : found.SelectMany(s => AutoscaleText.Summary(s, call.Now)))
                    await call.Shell.WriteErrorAsync(ControlCharacters.Escape(line));
                if (!call.Get(quiet) && !call.Get(noResolve))
                    await AvoidedNodes.WriteAsync(call, rows, stop);
            }
            return code;
        });
    }

    private static Command Scale(Shell shell)
    {
        var detach = Flags.Switch("--detach", "Exit immediately instead of waiting for the service to converge", "-d");
        var pairs = Flags.Several("SERVICE=REPLICAS");
        return new Command("scale", "Scale one or multiple replicated services").WithAction(shell, [detach, pairs], async (call, stop) =>
        {
            var wants = call.Get(pairs).Select(ParseScale).ToList();
            var wait = new ServiceWaiter(call) { IsScaling = true };
            var ids = new List<string>();
            var code = await call.EachAsync(wants.Select(w => w.Name), async name =>
            {
                var service = await call.ServiceAsync(name, stop);
                if (service.Spec.Mode.IsGlobal)
                    throw new EngineException(400, $"{name}: scale can only be used with replicated or replicated-job mode", []);
                if (service.AutoscaleStatus is not null)
                    throw new EngineException(400, AutoscaleFlags.DescribeRefusal(service), []);
                await wait.RecordBaselineAsync(Flags.Filters(null, ("service", service.Id.Value)), stop);
                var replicas = wants.First(w => w.Name == name).Replicas;
                var spec = service.Spec with { Mode = ServiceFlags.Scaled(service.Spec.Mode, replicas) };
                await ServiceUpdateCommand.SendAsync(call, service, spec, stop);
                ids.Add(service.Id.Value);
                await call.Shell.Out.WriteLineAsync($"{name} scaled to {replicas}");
            });
            if (call.Get(detach) || ids.Count == 0)
                return code;
            return Math.Max(code, await wait.WaitAsync(ids, "orch service ls", stop));
        });
    }

    private static (string Name, ulong Replicas) ParseScale(string pair)
    {
        var equals = pair.IndexOf('=');
        if (equals <= 0)
            throw new CommandException($"invalid scale specifier '{pair}': use SERVICE=REPLICAS");
        return ulong.TryParse(pair[(equals + 1)..], System.Globalization.CultureInfo.InvariantCulture, out var replicas)
            ? (pair[..equals], replicas)
            : throw new CommandException(
                $"invalid replicas value '{pair[(equals + 1)..]}' for {pair[..equals]}: it must be a whole number from 0");
    }

    private static Command Remove(Shell shell)
    {
        var (consent, names) = (new ConsentFlags(), Flags.Several("SERVICE"));
        return new Command("rm", "Remove one or more services").Also("remove")
            .WithAction(shell, [consent.Accept, consent.Force, names], (call, stop) => call.EachAsync(call.Get(names), async name =>
            {
                var path = $"/services/{EngineClient.Name(name)}?plan=1";
                var reply = await consent.Read(call).SendAsync<ServiceUpdateReply>(HttpMethod.Delete, path, stop);
                await PlanText.WarnAsync(call, reply.Warnings);
                await call.Shell.Out.WriteLineAsync(name);
            }));
    }
}
