using System.CommandLine;
using Orchestrator.Cli.Client;
using Orchestrator.Cli.Commands.Registries;
using Orchestrator.Cli.Commands.Services;
using Orchestrator.Cli.Output;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Formats;

namespace Orchestrator.Cli.Commands.Stacks;

/// <summary><c>orch stack outdated</c></summary>
internal static class StackOutdatedCommand
{
    private static Listing<OutdatedService> Listing => new(
        [
            new("Stack", "STACK", row => row.Stack),
            new("Name", "SERVICE", row => row.Name),
            new("Image", "IMAGE", row => row.Image),
            new("Running", "RUNNING", row => row.RunningDigest ?? "") { InTable = row => Shorten(row.RunningDigest) },
            new("Latest", "LATEST", row => row.LatestDigest ?? "") { InTable = row => Shorten(row.LatestDigest) },
            new("Status", "STATUS", row => row.Error is null ? "outdated" : "unknown") { Severity = _ => Severity.Busy },
            new("Error", "ERROR", row => row.Error ?? ""),
        ],
        ["Name", "Image", "Running", "Latest", "Status"]);

    internal static Command Create(Shell shell)
    {
        var (format, quiet) = (Flags.Format(), Flags.Quiet("Only display the names of the outdated services"));
        var name = new Argument<string?>("STACK") { Arity = ArgumentArity.ZeroOrOne, Description = "The stack (default: all stacks)" };
        return new Command("outdated", "List the services whose image tag now points to a different image")
            .WithAction(shell, [format, quiet, name], async (call, stop) =>
        {
            var rows = await ReadAsync(call, call.Get(name), stop);
            var (outdated, unknown) = (rows.Where(row => row.Error is null).ToList(), rows.Where(row => row.Error is not null).ToList());
            var chosen = call.FormatOf(null, format, quiet, brief: "{{.Name}}");
            await call.WriteAsync(Listing, call.Get(quiet) ? outdated : rows, chosen);
            await call.WarnAsync(unknown.Select(row => $"WARNING: cannot check {row.Name}: {row.Error}"));
            if (chosen is null or "table")
                await call.WarnAsync(Advise(outdated));
            return unknown.Count == 0 ? 0 : 1;
        });
    }

    private static IEnumerable<string> Advise(List<OutdatedService> outdated) => outdated.Select(row => row.Stack)
        .Distinct(StringComparer.Ordinal)
        .Select(stack => $"To update, run this in the stack's project folder: orch stack deploy --pull {ShellQuoting.Quote(stack)}");

    private static string Shorten(string? digest) => digest?.Split(':') is [_, { Length: >= 12 } digits] ? digits[..12] : "";

    /// <summary>The cluster stores no credentials unless a deploy asks for that, so the user's own go along.</summary>
    private static async Task<IReadOnlyList<OutdatedService>> ReadAsync(Invocation call, string? stack, CancellationToken stop)
    {
        var label = stack is null ? StackSpec.NamespaceLabel : StackCommands.NamespaceLabel(stack);
        var services = await call.ServicesAsync(Flags.Filters(null, ("label", label)), stop);
        var logins = await call.PullCredentialsAsync(services.Select(one => one.Spec.TaskTemplate.ContainerSpec?.Image ?? ""), stop);
        return await call.Client.GetAsync<IReadOnlyList<OutdatedService>>(
            EngineClient.Query("/orch/outdated", ("stack", stack)), stop, logins);
    }
}
