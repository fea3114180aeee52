using System.Globalization;
using Orchestrator.Cli.Compose.Syntax;
using Orchestrator.Cli.Compose.Values;
using Orchestrator.Shared.Compose;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Validation;

namespace Orchestrator.Cli.Compose.Parsing.Services;

/// <summary>Parses the key <c>ports</c>, in its short and long forms.</summary>
internal static class PortParser
{
    /// <summary>A port has as many values as its long form.</summary>
    private const int ValuesPerPort = 5;

    internal static List<PortConfig> Read(MapReader body, StackBudget budget)
    {
        var ports = new List<PortConfig>();
        var stated = new Dictionary<PortConfig, IReadOnlyList<string>>();
        foreach (var item in body.Items("ports"))
        {
            var before = ports.Count;
            switch (item)
            {
                case ScalarNode { IsNull: false } scalar:
                    var parsed = PortSpecs.Parse(scalar.Text);
                    if (parsed.Error is null)
                        ports.AddRange(parsed.Value);
                    else
                        body.Problems.Add(scalar.At, $"{body.Subject}.ports: {parsed.Error}");
                    break;
                case MappingNode map:
                    ports.AddRange(Long(body.Nested(map, "ports"), stated));
                    break;
                default:
                    body.Wrong(item, "ports", "a list of PUBLISHED:TARGET");
                    break;
            }

            budget.At = item.At;
            budget.Count(ValuesPerPort * (ports.Count - before), ports.Skip(before).Sum(port => (long)(port.Name?.Length ?? 0)));
        }

        // 0.0.0.0:80:80 beside [::]:80:80 is one port. An entry without "allow" does not open the port of an earlier one.
        ports =
        [
            .. from same in ports.GroupBy(Identity)
               select same.Last() with { Allow = stated.GetValueOrDefault(same.Key) ?? PortSpecs.JoinClients([.. same]) },
        ];
        foreach (var twice in ServiceSpecValidation.DuplicatePorts(ports))
            body.Problems.Add(body.Take("ports")!.At, $"{body.Subject}.ports publishes {twice} more than once");
        return ports;
    }

    /// <summary>As in Compose, a later entry for a published port gives it another name or mode.</summary>
    private static PortConfig Identity(PortConfig port) =>
        port.PublishedPort == 0 ? port with { Allow = [] } : port with { Name = null, PublishMode = "", Allow = [] };

    /// <param name="stated">Gets the entry's <c>allow</c>, by the <see cref="Identity"/> of its ports.</param>
    private static List<PortConfig> Long(MapReader map, Dictionary<PortConfig, IReadOnlyList<string>> stated)
    {
        var target = map.Parse("target", PortSpecs.One, ScalarType.Number);
        if (map.Lacks("target"))
            map.Problems.Add(map.At, $"{map.Subject} needs a 'target', the container's port");
        var published = map.NumberOrText("published");
        var protocol = map.OneOf("protocol", "tcp", "udp", "sctp") ?? "tcp";
        var mode = map.OneOf("mode", "ingress", "host") ?? "ingress";
        var name = map.Text("name");
        var address = HostIp(map);
        var allow = AllowParser.ReadClients(map);
        map.TextOrNumber("app_protocol");
        map.Close();
        if (target is null)
            return [];
        var inside = target.Value.ToString(CultureInfo.InvariantCulture);
        var parsed = PortSpecs.Parse($"{published}:{inside}", published ?? "", inside, protocol);
        if (parsed.Error is null)
        {
            var ports = parsed.Value.Select(p => p with { Name = name, PublishMode = mode })
                .Select(port => PortSpecs.WithClients(port, address, allow)).ToList();
            if (allow is not null)
                ports.ForEach(port => stated[Identity(port)] = allow);
            return ports;
        }

        map.Problems.Add(map.At, $"{map.Subject}: {parsed.Error}");
        return [];
    }

    private static string? HostIp(MapReader map)
    {
        if (map.Text("host_ip") is not { Length: > 0 } text)
            return null;
        var parsed = PortSpecs.HostAddress(text);
        if (parsed.Error is not null)
            map.Problems.Add(map.Take("host_ip")!.At, $"{map.Subject}.host_ip: {parsed.Error}");
        return parsed.Value;
    }
}
