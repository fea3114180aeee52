using System.CommandLine;
using Orchestrator.Cli.Client;
using Orchestrator.Cli.Commands.History;
using Orchestrator.Cli.Commands.Logs;
using Orchestrator.Cli.Commands.Names;
using Orchestrator.Cli.Commands.Problems;
using Orchestrator.Cli.Commands.Progress;
using Orchestrator.Cli.Commands.ProjectFiles;
using Orchestrator.Cli.Commands.Services;
using Orchestrator.Cli.Commands.Tasks;
using Orchestrator.Cli.Compose.Conversion;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Formats;

namespace Orchestrator.Cli.Commands.Stacks;

/// <summary><c>orch stack …</c></summary>
internal static class StackCommands
{
    internal static Command Create(Shell shell) => Flags.Group(
        "stack", "Deploy Compose files, roll them back, and read their logs", Config(shell), StackDeploy.Create(shell), List(shell), Tasks(shell), StackRemoveCommand.Create(shell),
        Services(shell), StackLogs.Create(shell), HistoryCommand.Create(shell, "stack"), StackRollbackCommand.Create(shell),
        StackEnvCommands.Create(shell), StackMaintenanceCommands.Create(shell), StackStopCommands.Stop(shell),
        StackStopCommands.Start(shell), StackMountsCommand.Create(shell), StackOutdatedCommand.Create(shell),
        StackWatchCommand.Create(shell));

    internal static string NamespaceLabel(string stack) => $"{StackSpec.NamespaceLabel}={stack}";

    private static Command Config(Shell shell)
    {
        var files = new StackFileFlags();
        var skip = Flags.Switch("--skip-interpolation", "Skip interpolation and output only merged config");
        var name = new Argument<string?>("STACK")
        {
            Arity = ArgumentArity.ZeroOrOne, Description = "The stack whose stored variables are used (default: 'name:' in the file)",
        };
        return new Command("config", "Outputs the final config file, after doing merges and interpolations")
            .WithAction(shell, [files.Files, files.EnvFiles, files.Profiles, skip, name], async (call, stop) =>
        {
            // Outside of a terminal the text is a file, which must keep its meaning.
            await (shell.IsTerminal ? shell.Out : shell.Out.Raw).WriteAsync(call.Get(skip)
                ? await StackFiles.TemplateAsync(files.Read(call))
                : ComposeWriter.Write((await StackFiles.ReadConfigAsync(call, files.Read(call), call.Get(name), stop)).Source));
            return 0;
        });
    }

    private static Command List(Shell shell)
    {
        var format = Flags.Format();
        return new Command("ls", "List stacks").Also("list").WithAction(shell, [format], async (call, stop) =>
        {
            var filters = Flags.Filters(null, ("label", StackSpec.NamespaceLabel));
            var services = await call.ServicesAsync(filters, stop);
            var found = call.TableScreen(call.Get(format)) is null ? null : await ProblemCommands.ReadAsync(call.Client, all: false, stop);
            var stacks = found is null ? [] : await call.Client.GetAsync<IReadOnlyList<StackSummary>>("/orch/stacks", stop);
            var listing = stacks.Any(stack => stack.ExpireAfter is not null) ? StackRow.WithExpiry(call.Now) : StackRow.Listing;
            await call.WriteAsync(listing, StackRow.From(services, found?.Problems ?? [], stacks), call.Get(format));
            await call.WarnAsync(call.Has(format) ? [] : StackStopCommands.DescribeStops(services));
            return 0;
        });
    }

    private static Command Services(Shell shell)
    {
        var (filter, format, quiet) = (Flags.Filter(), Flags.Format(), Flags.Quiet("Only display IDs"));
        var name = Flags.One("STACK");
        return new Command("services", "List the services in the stack")
            .WithAction(shell, [filter, format, quiet, name], async (call, stop) =>
        {
            var services = await call.ServiceRowsAsync(Flags.Filters(call.Get(filter), ("label", NamespaceLabel(call.Get(name)))), stop);
            if (services.Count == 0)
            {
                await ReportMissingAsync(call, call.Get(name), stop);
                return 0;
            }
            await call.WriteAsync(ServiceRow.Listing(noTrunc: false), services, call.FormatOf("servicesFormat", format, quiet));
            return 0;
        });
    }

    private static Command Tasks(Shell shell)
    {
        var (filter, format, noTrunc, quiet) = (Flags.Filter(), Flags.Format(), Flags.NoTrunc(), Flags.Quiet("Only display task IDs"));
        var noResolve = Flags.Switch("--no-resolve", "Do not map IDs to Names");
        var name = Flags.One("STACK");
        return new Command("ps", "List the tasks in the stack")
            .WithAction(shell, [filter, format, noTrunc, noResolve, quiet, name], async (call, stop) =>
        {
            var (rows, warnings) = await call.TaskRowsAsync(
                Flags.Filters(call.Get(filter), ("label", NamespaceLabel(call.Get(name)))), call.Get(noResolve), stop);
            if (rows.Count == 0)
                throw new CommandException(string.Join('\n', [$"nothing found in stack: {call.Get(name)}", .. await ReadStopsAsync()]));
            await call.WriteAsync(TaskRow.Listing(rows, call.Get(noTrunc), call.Now), rows,
                call.FormatOf("tasksFormat", format, quiet));
            if (call.Has(format) || call.Get(quiet))
                return 0;
            await call.WarnAsync([.. warnings, .. await ReadStopsAsync()]);
            if (await call.Client.DeploysAsync(call.Get(name), stop) is [var deploy, ..])
                await call.WarnAsync(DeployOutcomePlan.Summarize(call.Get(name), deploy));
            return 0;

            async Task<IEnumerable<string>> ReadStopsAsync() => StackStopCommands.DescribeStops(
                await call.ServicesAsync(Flags.Filters(null, ("label", NamespaceLabel(call.Get(name)))), stop));
        });
    }

    /// <summary>As in Docker, this is not a failure: scripts remove a stack without asking whether it exists.</summary>
    internal static async Task ReportMissingAsync(Invocation call, string name, CancellationToken stop) =>
        await call.Shell.WriteErrorAsync(await call.WithHintAsync(DescribeMissing(name), stop));

    internal static string DescribeMissing(string name) => $"Nothing found in stack: {ControlCharacters.Escape(name)}";
}
