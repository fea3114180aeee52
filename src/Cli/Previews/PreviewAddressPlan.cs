using Orchestrator.Cli.Compose;
using Orchestrator.Cli.Compose.Conversion;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Formats;
using Orchestrator.Shared.Previews;

namespace Orchestrator.Cli.Previews;

/// <summary>
/// Decides on the addresses in a preview's variables, build arguments, commands and <c>extra_hosts</c>. The preview has neither the ports
/// nor the host names of the file, so an address with one of them leads to production.
/// </summary>
/// <param name="file">Production's file.</param>
internal sealed class PreviewAddressPlan(PreviewNames names, ComposeFile file)
{
    private readonly List<DroppedPort> ports =
    [
        .. from service in file.Services
           from port in service.Ports
           select new DroppedPort(service.Name, port, HasRoute: PreviewRoutePlan.ListHosts(service).Any()),
    ];

    private readonly HashSet<string> hosts = [.. file.Services.SelectMany(PreviewRoutePlan.ListHosts).Where(HostNames.AllowsTls)];

    /// <summary>The names that the DNS of the preview's networks has.</summary>
    private readonly HashSet<string?> ownNames = new(
        file.Services.SelectMany(service => service.Networks.SelectMany(network => network.Aliases)
            .Concat([service.Name, StackConversion.NameOf(service, names.Stack), service.Container.Hostname])),
        StringComparer.OrdinalIgnoreCase);

    private PreviewPortRules PortRules => field ??= CreatePortRules();

    /// <summary>
    /// Records the service's outside addresses, and drops each name for its node whose port no address shows. The image or a mounted file
    /// may use that name with any port.
    /// </summary>
    internal ComposeService Plan(ComposeService service, PreviewChanges changes)
    {
        var variables = service.Environment.Select(variable => $"{variable.Key}={variable.Value}");
        var addresses = StatedAddress.List(service.Container with { Env = [.. variables] }).ToList();
        var extraHosts = PreviewPortRules.ListExtraHosts(service.Container);
        foreach (var address in ListOutside(addresses, extraHosts))
            changes.AddOutside($"{address} ({address.Variable ?? $"a command of {service.Name}"})");
        var build = OfBuild(service);
        foreach (var address in ListOutside(StatedAddress.List(build), PreviewPortRules.ListExtraHosts(build)))
            changes.AddOutside($"{address} ({DescribeArgument(address.Variable!)})");
        if (!ports.Exists(dropped => PreviewPortRules.IsReachable(dropped.Port)))
            return service;
        var stated = addresses.Concat(StatedAddress.List(build)).Where(one => one.ListPorts().Count > 0).Select(one => one.Host);
        var unstated = extraHosts.Where(name => name.Contains(ContainerSpec.HostGateway) && !IsOfProduction(name.Key))
            .Select(name => name.Key).Except(stated, StringComparer.OrdinalIgnoreCase).ToList();
        unstated.ForEach(name => changes.Drop($"{name} in {service.Name} (it would lead to production's ports)"));
        var kept = service.Container.Hosts.Where(line => !unstated.Contains(line.Split(' ')[^1], StringComparer.OrdinalIgnoreCase));
        return service with { Container = service.Container with { Hosts = [.. kept] } };
    }

    internal IEnumerable<Problem> Check(StackSpec preview) =>
        from service in preview.Services
        from problem in PortRules.Check(service).Concat(CheckHostNames(service.TaskTemplate.ContainerSpec ?? new())).Distinct()
        select problem with { Where = $"services.{service.Name}.{problem.Where}" };

    /// <summary>The managers do not get the arguments with the service.</summary>
    internal IEnumerable<Problem> CheckBuild(ComposeService service) =>
        PortRules.Check(new() { TaskTemplate = new() { ContainerSpec = OfBuild(service) } });

    internal static string DescribeArgument(string name) => $"build argument {name}";

    /// <summary>A container with the build's arguments as its variables. The build may use them, or write them into the image.</summary>
    private static ContainerSpec OfBuild(ComposeService service) => service.Build is not { } build ? new() : new()
    {
        Env = [.. build.Args.Select(argument => $"{argument.Key}={argument.Value}")],
        Hosts = [.. service.Container.Hosts, .. build.Steps.Hosts.Select(host => host.Split(':', 2)).Select(to => $"{to[1]} {to[0]}")],
    };

    private PreviewPortRules CreatePortRules()
    {
        HashSet<string?> ofNodes = [.. hosts, .. hosts.Select(names.RenameHost), .. ports.Select(dropped => dropped.Port.HostIp)];
        return new(ports, host => ofNodes.Contains(host) && !ownNames.Contains(host));
    }

    private IEnumerable<StatedAddress> ListOutside(IEnumerable<StatedAddress> addresses, ILookup<string, string> extraHosts) =>
        addresses.Where(one => one.IsCertain && extraHosts[one.Host].DefaultIfEmpty(one.Host).Any(IsOutside));

    /// <summary>A variable often has the application's own URL, which no program calls. So the deploy only lists variables.</summary>
    private IEnumerable<Problem> CheckHostNames(ContainerSpec container)
    {
        var extraHosts = PreviewPortRules.ListExtraHosts(container);
        return
        [
            .. from address in StatedAddress.List(container)
               where address is { Variable: null, IsHttp: true } && IsOfProduction(address.Host) && !extraHosts.Contains(address.Host)
               select new Problem(address.Where, $"the URL with {address.Host} leads to production: use the service's name, or "
                   + $"{DescribeVariable(address.Host)}. If the preview has to call production, set the URL in 'environment'"),
            .. from name in extraHosts
               where IsOfProduction(name.Key) && !name.All(PreviewPortRules.IsLocal)
               select new Problem("TaskTemplate.ContainerSpec.Hosts", $"{name.Key} leads to production: use {DescribeVariable(name.Key)}"),
        ];
    }

    private string DescribeVariable(string host) => $"${{DOMAIN:-{host}}} with DOMAIN={names.RenameHost(host)} for the preview";

    private bool IsOfPreview(string host) => PreviewPortRules.IsLocal(host) || ownNames.Contains(host) || names.OwnsHost(host);

    private bool IsOfProduction(string host) => hosts.Contains(host) && !IsOfPreview(host);

    /// <summary>A name without a domain is that of a service, or a token that some URLs have in the place of the host.</summary>
    private bool IsOutside(string host)
    {
        var hasDomain = host.Split('.') is [not "tasks", .., var last] && last.All(char.IsAsciiLetter);
        var isAddress = host == ContainerSpec.HostGateway || AddressText.TryRead(host, out _);
        return (hasDomain || isAddress) && !IsOfPreview(host);
    }
}
