using System.CommandLine;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Formats;

namespace Orchestrator.Cli.Commands.Routes;

/// <summary><c>orch route …</c></summary>
internal static class RouteCommands
{
    internal static Command Create(Shell shell) =>
        Flags.Group(
            "route", "Show the host names, certificates and access log of the reverse proxy",
            Ca(shell), RouteLogsCommand.Create(shell), List(shell));

    /// <summary>A host name in its normal form; any other text, such as the name of a service, as it is.</summary>
    internal static IEnumerable<string> Spellings(string name) => new[] { name, HostNames.Normalize(name) ?? name }.Distinct();

    internal static Argument<string[]> Names() => new("NAME")
    {
        Arity = ArgumentArity.ZeroOrMore, Description = "Host name, or name of a service (default: all)",
    };

    private static Command List(Shell shell)
    {
        var (format, noTrunc, quiet, names) = (Flags.Format(), Flags.NoTrunc(), Flags.Quiet("Only display URLs"), Names());
        return new Command("ls", "List the routes with their backends and certificates").Also("list")
            .WithAction(shell, [format, noTrunc, quiet, names], async (call, stop) =>
        {
            var wanted = call.Get(names).SelectMany(Spellings).ToHashSet(StringComparer.Ordinal);
            var rows = (await call.Client.GetAsync<IReadOnlyList<RouteOverview>>(RouteQueries.All, stop))
                .Where(row => wanted.Count == 0 || wanted.Contains(row.Route.Host) || wanted.Contains(row.ServiceName))
                .OrderBy(row => row.Route.Host, StringComparer.Ordinal).ThenBy(row => row.Route.Path, StringComparer.Ordinal).ToList();
            var template = call.FormatOf(null, format, quiet, "{{.URL}}");
            await call.WriteAsync(RouteRow.Listing(call.Get(noTrunc), call.Now), rows, template);
            if (template is not null)
                return 0;
            var unrouted = wanted.Count > 0
                ? []
                : await call.Client.LabelWarningsAsync((await call.Client.GetAsync<Swarm>("/swarm", stop)).Spec.Proxy, stop);
            var routed = rows.SelectMany(row => row.LabelProblems.Select(p => $"WARNING: {row.ServiceName}: {p}"));
            await call.WarnAsync(unrouted.Union(routed, StringComparer.Ordinal));
            return 0;
        });
    }

    private static Command Ca(Shell shell) => new Command("ca", "Print the root certificate for private host names, such as shop.localhost")
        .WithAction(shell, [], async (call, stop) =>
    {
        await shell.Out.WriteAsync(await call.Client.PrivateRootAsync(stop));
        return 0;
    });
}
