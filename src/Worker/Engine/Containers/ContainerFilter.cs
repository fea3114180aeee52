using System.Globalization;
using System.Text.RegularExpressions;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Engine;
using Orchestrator.Shared.Protocol;
using Orchestrator.Worker.Engine.Containers.Plan;

namespace Orchestrator.Worker.Engine.Containers;

/// <summary>The filters of <c>docker ps</c>, pure.</summary>
internal static class ContainerFilter
{
    /// <summary>The maximum time that an expression may take for one name. Backtracking makes it exponential for some short ones.</summary>
    internal static readonly TimeSpan NameTimeout = TimeSpan.FromSeconds(1);

    internal static IReadOnlyList<ContainerSnapshot> Apply(ContainerQuery query, IReadOnlyList<ContainerSnapshot> all)
    {
        foreach (var name in query.Filters.Keys)
        {
            if (!ContainerQuery.KnownFilters.Contains(name))
                throw new InvalidContainerException("filters", $"invalid filter '{name}'");
        }

        Check(query, "status", ["created", "restarting", "running", "removing", "paused", "exited", "dead"]);
        Check(query, "health", ["none", "starting", "healthy", "unhealthy"]);
        Check(query, "is-task", ["true", "false", "1", "0"]);
        foreach (var value in query.Filters.GetValueOrDefault("exited") ?? [])
        {
            if (Number(value) is null)
                throw new InvalidContainerException("filters", $"invalid filter 'exited={value}': write an exit code");
        }

        foreach (var (filter, value) in new[] { "publish", "expose" }
            .SelectMany(f => (query.Filters.GetValueOrDefault(f) ?? []).Select(v => (f, v))))
        {
            if (Ports(value) is null)
                throw new InvalidContainerException(
                    "filters", $"invalid filter '{filter}={value}': write PORT[/PROTOCOL] or FIRST-LAST[/PROTOCOL]");
        }

        var everyState = query.All || query.Limit is > 0
            || query.Filters.ContainsKey("status") || query.Filters.ContainsKey("exited");
        var names = (query.Filters.GetValueOrDefault("name") ?? []).SelectMany(NameExpressions).ToList();
        var ordered = all.OrderByDescending(s => s.Container.Created).ThenBy(s => s.Id, StringComparer.Ordinal);
        var found = ordered.Where(s => (everyState || s.State.Status is ContainerStatus.Running or ContainerStatus.Restarting)
            && query.Filters.All(
                f => f.Value.Count == 0 || (f.Key == "name" ? NameFits(names, NamesOf(s, all)) : Fits(f.Key, f.Value, s, all))
                    || AliasFits(f.Key, f.Value, names, query.Aliases?.List(s) ?? [])
                    || (f.Key == "ancestor" && query.Descendants.Contains(s.Container.ImageId))));
        return [.. query.Limit is > 0 and var limit ? found.Take(limit) : found];
    }

    private static void Check(ContainerQuery query, string filter, string[] known)
    {
        foreach (var value in query.Filters.GetValueOrDefault(filter) ?? [])
        {
            if (!known.Contains(value))
                throw new InvalidContainerException("filters", $"invalid filter '{filter}={value}': use one of {string.Join(", ", known)}");
        }
    }

    private static bool Fits(string filter, IReadOnlyList<string> values, ContainerSnapshot s, IReadOnlyList<ContainerSnapshot> all)
    {
        var (container, state) = (s.Container, s.State);
        return filter switch
        {
            "id" => values.Any(v => container.Id.StartsWith(v, StringComparison.Ordinal)),
            "label" => values.All(v => LabelFits(v, container.Config.Labels)), // Docker: labels must all hold
            "status" => values.Any(v => v == ContainerViews.RunState(state).ToWireName()),
            "health" => values.Any(v => v == (state.Health?.Status ?? HealthStatus.None).ToWireName()),
            "exited" => state.Status == ContainerStatus.Exited && values.Any(v => Number(v) == state.ExitCode),
            "ancestor" => values.Any(v => AncestorFits(v, container)),
            "network" => values.Any(v => state.Endpoints.Any(e => e.NetworkId.StartsWith(v, StringComparison.Ordinal) || e.NetworkName == v)
                || container.HostConfig.NetworkMode == v),
            "publish" => values.Any(v => s.Ports.Any(p => PortFits(v, p.HostPort, p.Protocol))),
            "expose" => values.Any(v => container.Config.ExposedPorts.Keys.Any(e => ExposedFits(v, e))),
            "volume" => values.Any(v => Plan.VolumePlan.Points(container).Any(p => p.Name == v || p.Source == v || p.Destination == v)),
            "before" => values.All(v => Other(v, all).Container.Created > container.Created),
            "since" => values.All(v => Other(v, all).Container.Created < container.Created),
            "is-task" => values.Any(v => (v is "true" or "1") == container.Config.Labels.ContainsKey(TaskLabels.TaskId)),
            _ => throw new System.Diagnostics.UnreachableException(),
        };
    }

    /// <summary>Docker's names begin with a slash, so a pattern that begins with <c>^/</c> is also tried with a slash.</summary>
    private static (Regex Expression, string Prefix)[] NameExpressions(string pattern)
    {
        try
        {
            var expression = new Regex(pattern.TrimStart('/'), RegexOptions.CultureInvariant, NameTimeout);
            return pattern.StartsWith("^/", StringComparison.Ordinal) ? [(expression, ""), (expression, "/")] : [(expression, "")];
        }
        catch (ArgumentException)
        {
            throw new InvalidContainerException("filters", $"the name filter '{pattern}' is not a regular expression");
        }
    }

    /// <summary>Programs take their host name for the beginning of their container's id.</summary>
    private static bool AliasFits(
        string filter, IReadOnlyList<string> values, List<(Regex Expression, string Prefix)> names, IReadOnlyList<string> aliases) =>
        filter switch
        {
            "id" => aliases.Where(TaskNames.IsDefaultHostname).Intersect(values, StringComparer.Ordinal).Any(),
            "name" => NameFits(names, aliases.Where(alias => !TaskNames.IsDefaultHostname(alias))),
            _ => false,
        };

    private static IEnumerable<string> NamesOf(ContainerSnapshot s, IReadOnlyList<ContainerSnapshot> all) =>
        LinkPlan.NamesOf(s.Container.Id, all).Prepend(s.Container.Name);

    private static bool NameFits(List<(Regex Expression, string Prefix)> filters, IEnumerable<string> names)
    {
        try
        {
            return names.Any(name => filters.Exists(filter => filter.Expression.IsMatch(filter.Prefix + name)));
        }
        catch (RegexMatchTimeoutException e)
        {
            throw new InvalidContainerException(
                "filters", $"the name filter '{e.Pattern}' takes more than {NameTimeout.TotalSeconds} s for one name: write a simpler one");
        }
    }

    private static bool LabelFits(string wanted, IReadOnlyDictionary<string, string> labels)
    {
        var at = wanted.IndexOf('=');
        return at < 0 ? labels.ContainsKey(wanted) : labels.TryGetValue(wanted[..at], out var value) && value == wanted[(at + 1)..];
    }

    private static bool AncestorFits(string wanted, StoredContainer container) =>
        container.Config.Image == wanted || container.Config.Image == wanted + ":latest" || container.Config.Image + ":latest" == wanted
        || container.ImageId == wanted || container.ImageId.StartsWith("sha256:" + wanted, StringComparison.Ordinal);

    private static bool ExposedFits(string wanted, string exposed) =>
        exposed.Split('/') is [var port, .. var rest] && Number(port) is { } number
            && PortFits(wanted, number, rest is [var protocol] ? protocol : "tcp");

    private static bool PortFits(string wanted, int port, string protocol) =>
        Ports(wanted) is var (first, last, only) && port >= first && port <= last && (only is null || only == protocol);

    /// <summary>Reads <c>PORT</c>, <c>PORT/PROTOCOL</c> or <c>FIRST-LAST/PROTOCOL</c>. Returns null for any other text.</summary>
    private static (int First, int Last, string? Protocol)? Ports(string text)
    {
        var parts = text.Split('/');
        var range = parts[0].Split('-');
        return parts.Length <= 2 && range.Length <= 2 && Number(range[0]) is { } first && Number(range[^1]) is { } last
            ? (first, last, parts.Length == 2 ? parts[1] : null)
            : null;
    }

    private static ContainerSnapshot Other(string reference, IReadOnlyList<ContainerSnapshot> all) =>
        all.FirstOrDefault(
            s => s.Id == reference || s.Container.Name == reference.TrimStart('/') || s.Id.StartsWith(reference, StringComparison.Ordinal))
        ?? throw new ContainerNotFoundException(reference);

    private static int? Number(string text) =>
        int.TryParse(text, NumberStyles.AllowLeadingSign, CultureInfo.InvariantCulture, out var n) ? n : null;
}
