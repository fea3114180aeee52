using System.CommandLine;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Routes;

namespace Orchestrator.Cli.Commands.Routes;

/// <summary>The flags for a service's routes: <c>--route</c>, or in an update <c>--route-add</c> and <c>--route-rm</c>.</summary>
internal sealed class RouteFlags
{
    private const string Syntax = "HOST[/PATH][,OPTION=VALUE…]";

    private readonly Option<string[]> add;
    private readonly Option<string[]>? remove;

    private RouteFlags(Option<string[]> add, Option<string[]>? remove) => (this.add, this.remove) = (add, remove);

    internal IEnumerable<Option> All => remove is null ? [add] : [add, remove];

    internal static RouteFlags ForCreate() => new(Flags.List("--route", $"Serve a host name over HTTPS ({Syntax})", "route"), null);

    internal static RouteFlags ForUpdate() => new(
        Flags.List("--route-add", $"Add a route, or replace the route with the same host and path ({Syntax})", "route"),
        Flags.List("--route-rm", "Remove a route by its host and path", "route"));

    /// <summary>An extension without routes removes the old ones; none at all would keep them.</summary>
    internal ServiceSpec Apply(Invocation call, ServiceSpec spec)
    {
        if (!All.Any(call.Has))
            return spec;
        if (RouteLabels.AreUsedBy(spec) && spec.Orch is not { Routes.Count: > 0 })
            throw new CommandException($"the labels {RouteLabels.Prefix}* set the service's routes: change or remove them");
        var problems = new List<string>();
        var added = (call.Get(add) ?? []).Select(text => Parse(add, text, problems)).ToList();
        var routes = (spec.Orch?.Routes ?? []).ToList();
        foreach (var text in remove is null ? [] : call.Get(remove) ?? [])
        {
            // "match", the conditions and "published" are needed only to choose between routes with one host and path.
            var named = Parse(remove!, text, []);
            var gone = RouteClaim.From(named.Published is null ? named : named with { Protocol = BackendProtocol.Tcp });
            if (routes.RemoveAll(route => RouteClaim.From(route) == gone) == 0
                && routes.RemoveAll(route => route.Host == gone.Host && (route.Path?.TrimEnd('/') ?? "") == (gone.Path ?? "")) == 0)
                problems.Add($"{remove!.Name} '{text}': the service has no such route of its own");
        }

        if (problems.Count > 0)
            throw new CommandException(string.Join('\n', problems));
        var replaced = added.Select(RouteClaim.From).ToHashSet();
        routes.RemoveAll(route => replaced.Contains(RouteClaim.From(route)));
        return spec with { Orch = (spec.Orch ?? new()) with { Routes = [.. routes, .. added] } };
    }

    private static HttpRoute Parse(Option flag, string text, List<string> problems)
    {
        var (options, found) = (new List<KeyValuePair<string, string>>(), new List<Problem>());
        var fields = FlagFields.Split(flag.Name, text).ConvertAll(one => one.Text);
        foreach (var (index, field) in fields.Index())
        {
            if (field.Split('=', 2) is [var key, var value] && !key.Contains('/', StringComparison.Ordinal))
                options.Add(new(key, value));
            else if (index == 0)
                options.AddRange(RouteOptions.Expand(field));
            else if (field is "strip_prefix" or "sticky" or "compress" or "raw_path")
                options.Add(new(field, "true"));
            else
                found.Add(new("", $"'{field}' is not OPTION=VALUE: repeat the option for a list, and put a field with a comma in double quotes"));
        }

        var route = RouteOptions.Parse(options, found);
        var subject = route.Host.Length > 0 ? route.Host : fields[0];
        problems.AddRange(found.Select(problem => $"{flag.Name} '{subject}': {problem.Message}"));
        return route;
    }
}
