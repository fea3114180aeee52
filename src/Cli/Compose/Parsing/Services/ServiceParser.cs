using Orchestrator.Shared.Compose;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Validation;

namespace Orchestrator.Cli.Compose.Parsing.Services;

/// <summary>Parses the entries of <c>services</c>. Each subject of a service has a parser of its own.</summary>
/// <param name="declaredVolumes">The names in the top-level <c>volumes</c>.</param>
internal sealed class ServiceParser(ParserContext context, HashSet<string> declaredVolumes)
{
    /// <summary>The keys that may have any value in a service that is not deployed.</summary>
    private static readonly string[] Unchecked =
    [
        "profiles", "blkio_config", "cpu_rt_period", "cpu_rt_runtime", "pre_start", "use_api_socket",
        .. IgnoredKeys.Refused.Select(refused => refused.Key),
    ];

    internal ComposeService Read(MapReader body, MappingEntry entry)
    {
        context.Budget.At = entry.At;
        foreach (var key in IgnoredKeys.Unsupported.Concat(ContainerNameParser.Keys))
            body.Take(key);
        body.Take("expose"); // the services of a network reach all ports of each other
        foreach (var (key, sentence) in IgnoredKeys.Refused)
        {
            if (!IgnoredKeys.IsDefault(key, body.Take(key)))
                body.Refuse(key, sentence);
        }

        if (body.Take("volumes_from") is { } unexpanded) // every list has become a part of "volumes"
            body.Wrong(unexpanded, "volumes_from", "a list of strings");

        var service = DeployParser.Read(body, new ComposeService { Name = entry.Key, At = entry.At });
        var (image, build, pull) = new ImageParser(context, entry.At).Read(body);
        var container = new ContainerParser(context, declaredVolumes).Read(body);
        var environment = new EnvironmentParser(context, body);
        var (variables, ownVariables) = environment.Variables();
        service = service with
        {
            Image = image,
            Build = build,
            Pull = pull,
            Container = HostOptionParser.Read(body, container, service.Resources, service.DeviceRequests),
            NetworkMode = AttachmentParser.Mode(body),
            Joins = JoinParser.Read(body),
            ContainerName = (body.Take("container_name") as ScalarNode)?.Text,
            MacAddress = body.Take("mac_address"),
            PreStart = HookParser.ReadPreStart(body, context),
            Environment = variables,
            OwnVariables = ownVariables,
            Labels = environment.Labels(),
            Ports = PortParser.Read(body, context.Budget),
            Networks = AttachmentParser.Read(body),
            Secrets = PayloadReferenceParser.Read(body, "secrets"),
            Configs = PayloadReferenceParser.Read(body, "configs"),
            Logging = Logging(body),
            DependsOn = DependencyParser.Read(body),
        };
        service = ExtensionParser.ReadService(body, service);
        body.Close();
        return service;
    }

    /// <summary>Reports the mistakes of a service that is not deployed. It may use keys that orch refuses, as for another host.</summary>
    /// <returns>Its name.</returns>
    internal string Check(MapReader section, MappingNode source, MappingEntry entry) =>
        Read(section.Nested(source.Without(Unchecked), entry.Key), entry).Name;

    private static LogDriver? Logging(MapReader body)
    {
        if (body.Map("logging") is not { } map)
            return null;
        var logging = new LogDriver { Name = map.Text("driver") ?? "", Options = map.Labels("options") };
        map.Close();
        if (map.IsRefused("driver", "options"))
            return logging;
        foreach (var (option, problem) in LogOptions.Problems(logging.Name, logging.Options).TakeWhile(_ => !map.Problems.IsFull))
            map.Problems.Add(
                option.Length == 0 ? map.LocationOf("driver") ?? map.At : map.LocationWithin("options", option), $"{map.Subject}: {problem}");
        return logging;
    }
}
