using System.Text.RegularExpressions;
using Orchestrator.Cli.Compose;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Formats;
using Orchestrator.Shared.Previews;
using Orchestrator.Shared.Routes;
using Orchestrator.Shared.Routes.Traefik;

namespace Orchestrator.Cli.Previews;

/// <summary>Gives a preview's routes their own host names, in <c>x-orch.routes</c>, in orch's labels and in Traefik's.</summary>
internal sealed partial class PreviewRoutePlan(PreviewNames names, ComposeFile file, PreviewChanges changes)
{
    /// <summary>Production's do not cover the new names, so the cluster orders others.</summary>
    internal const string Certificates = "the given certificates";

    /// <summary>The host names of the file that the preview replaces.</summary>
    private readonly HashSet<string> hosts = new(StringComparer.Ordinal);

    private readonly HashSet<TraefikName?> defined =
        [.. file.Services.SelectMany(service => service.Labels.Keys.Concat(service.ServiceLabels.Keys)).Select(TraefikName.FromLabel)];

    internal List<ComposeService> Plan()
    {
        foreach (var host in file.Services.SelectMany(ListHosts))
        {
            if (names.RenameHost(host) is { } own && own != host && hosts.Add(host))
                changes.Rename(host, own);
        }

        var arguments = file.Services.SelectMany(service => service.Build?.Args.ToList() ?? [])
            .Select(one => KeyValuePair.Create<string, string?>(PreviewAddressPlan.DescribeArgument(one.Key), one.Value));
        var variables = file.Services.SelectMany(service => service.Environment).Concat(arguments);
        foreach (var (name, _) in variables.Where(variable => variable.Value is { } value && Rename(value) != value))
            changes.AddVariable(name);
        return
        [
            .. file.Services.Select(service => service with
            {
                Routes = [.. service.Routes.Where(IsKept).Select(route => route with { Route = Rename(route.Route) })],
                Labels = Rename(service.Labels), ServiceLabels = Rename(service.ServiceLabels),
            }),
        ];
    }

    internal static IEnumerable<string> ListHosts(ComposeService service) => PreviewRules.ListHosts(new ServiceSpec
    {
        Labels = service.ServiceLabels, TaskTemplate = new() { ContainerSpec = new() { Labels = service.Labels } },
        Orch = new() { Routes = [.. service.Routes.Select(route => route.Route)] },
    });

    /// <summary>The requests for an address, and those that match no other route, stay production's.</summary>
    private bool IsKept(ComposeRoute route)
    {
        if (HostNames.AllowsTls(route.Route.Host))
            return true;
        changes.Drop($"route for {route.Route.Host}");
        return false;
    }

    private HttpRoute Rename(HttpRoute route) => route with
    {
        Host = Rename(route.Host),
        Redirect = route.Redirect is { } target ? Rename(target) : null,
        RedirectRules =
        [
            .. route.RedirectRules.Select(rule =>
                rule with { Pattern = rule.Pattern is null ? null : Rename(rule.Pattern), To = Rename(rule.To) }),
        ],
        ForwardAuth = route.ForwardAuth is { Login: { } login } auth ? auth with { Login = Rename(login) } : route.ForwardAuth,
        Cors = route.Cors is { } cors ? cors with { Origins = [.. cors.Origins.Select(Rename)] } : null,
        RequestHeaders = RenameValues(route.RequestHeaders), ResponseHeaders = RenameValues(route.ResponseHeaders),
    };

    private Dictionary<string, string> RenameValues(IReadOnlyDictionary<string, string> headers) =>
        headers.ToDictionary(header => header.Key, header => Rename(header.Value), StringComparer.Ordinal);

    private Dictionary<string, string> Rename(IReadOnlyDictionary<string, string> labels)
    {
        var renamed = new Dictionary<string, string>(StringComparer.Ordinal);
        foreach (var (key, value) in labels)
        {
            if (NamesCertificate(key))
                changes.Replace(Certificates);
            else if (key.StartsWith("traefik.", StringComparison.OrdinalIgnoreCase))
                renamed[RenameTraefikKey(key)] = RenameTraefikValue(key, value);
            else
                renamed[key] = RouteLabels.IsLabel(key) ? Rename(value) : value;
        }

        return renamed;
    }

    private static bool NamesCertificate(string label) => RouteLabels.IsLabel(label) && label.Split('.')[2..] switch
    {
        ["certificate" or "key"] => true,
        [var route, "certificate" or "key"] => !RouteOptions.Keys.Contains(route),
        _ => false,
    };

    private string RenameTraefikKey(string key)
    {
        if (TraefikName.FromLabel(key) is null)
            return key;
        var parts = key.Split('.', 4);
        return string.Join('.', parts[0], parts[1], parts[2], WithTraefikPrefix(parts[3]));
    }

    /// <summary>A reference follows its definition if the stack has that. Any other one means a middleware of the cluster.</summary>
    private string RenameTraefikValue(string key, string value)
    {
        var kind = key[(key.LastIndexOf('.') + 1)..].ToLowerInvariant() switch
        {
            "middlewares" => "middlewares",
            "service" => "services",
            _ => null,
        };
        if (kind is null)
            return Rename(value);
        var items = value.Split(',', StringSplitOptions.TrimEntries);
        return string.Join(',', items.Select(item => IsDefined(item) ? WithTraefikPrefix(item) : item));

        bool IsDefined(string item) => defined.Contains(TraefikName.FromReference(kind, item));
    }

    private string WithTraefikPrefix(string name) =>
        name.StartsWith(names.TraefikPrefix, StringComparison.OrdinalIgnoreCase) ? name : names.TraefikPrefix + name;

    /// <summary>Replaces the file's host names in a URL, a rule or a pattern. After a dot, a name is the domain of a wildcard.</summary>
    private string Rename(string text) => HostName().Replace(text, match =>
    {
        var before = match.Index > 0 ? text[match.Index - 1] : ' ';
        var host = HostNames.Normalize(match.Value.Replace("\\", "", StringComparison.Ordinal));
        var isKnown = host is not null && hosts.Contains(host);
        var isWildcard = before == '.' && hosts.Contains($"*.{host}");
        if (before == '@' || !(isKnown || isWildcard))
            return match.Value;
        return names.Stack + (match.Value.Contains('\\', StringComparison.Ordinal) ? @"\." : ".") + match.Value;
    });

    [GeneratedRegex(@"[\w-]+(?:\\?\.[\w-]+)*", RegexOptions.CultureInvariant)]
    private static partial Regex HostName();
}
