using System.Net;
using System.Text.Json.Nodes;

namespace Orchestrator.Tests.Unit.Runtime.Plugins;

/// <summary>
/// A plugin that connects containers and gives addresses. Records <c>CreateNetwork red</c>, <c>Join 10.5.0.2</c>, <c>RequestAddress</c>… It
/// names an endpoint by its address, and a network by its option <c>color</c>.
/// </summary>
internal sealed class FakeNetworkPlugin : FakePlugin
{
    private readonly Dictionary<string, string> names = new(StringComparer.Ordinal);
    private readonly HashSet<string> given = new(StringComparer.Ordinal);

    /// <summary>Makes the link of an endpoint and returns its name on the host.</summary>
    internal Func<string, string> Plug { get; set; } = address => $"p{address.Replace('.', '_')}";

    /// <summary>Removes the link of an endpoint.</summary>
    internal Action<string> Unplug { get; set; } = _ => { };

    /// <summary>Further members of the response to <c>Join</c>.</summary>
    internal Dictionary<string, string> Joined { get; } = new(StringComparer.Ordinal);

    /// <summary>The range that it gives to networks.</summary>
    internal string Range { get; set; } = "10.5.0.0/24";

    /// <summary>The address that it gives, whatever the range; null: the next free one.</summary>
    internal string? Given { get; set; }

    /// <summary>The address, with its prefix length, that it gives to an endpoint without one; empty: none.</summary>
    internal string Chosen { get; set; } = "";

    internal string Scope { get; set; } = "local";

    internal string Connectivity { get; set; } = "";

    /// <summary>It asks for the repetition of earlier requests, because it keeps no record.</summary>
    internal bool Replays { get; set; }

    /// <summary>The ports that it has published; null: it cannot publish any.</summary>
    internal string? Published { get; set; }

    /// <summary>The last request of each method.</summary>
    internal Dictionary<string, string> Requests { get; } = new(StringComparer.Ordinal);

    /// <param name="socket">Where it listens.</param>
    internal static async Task<FakeNetworkPlugin> StartAsync(string socket)
    {
        var plugin = new FakeNetworkPlugin();
        await plugin.ListenAsync(socket);
        return plugin;
    }

    protected override JsonObject? Respond(string method, JsonObject request)
    {
        Requests[method] = request.ToJsonString();
        var response = method switch
        {
            "Activate" => new() { ["Implements"] = new JsonArray("NetworkDriver", "IpamDriver") },
            "GetCapabilities" =>
                new() { [nameof(Scope)] = Scope, ["ConnectivityScope"] = Connectivity, ["RequiresRequestReplay"] = Replays },
            "GetDefaultAddressSpaces" => new() { ["LocalDefaultAddressSpace"] = "here" },
            "RequestPool" => new() { ["PoolID"] = "pool", ["Pool"] = Text(request, "Pool") is { Length: > 0 } wanted ? wanted : Range },
            "RequestAddress" => Address(Text(request, "Address")),
            "ReleaseAddress" => given.Remove(Text(request, "Address")) ? [] : new JsonObject { ["Err"] = "not given" },
            "CreateEndpoint" when Chosen.Length > 0 => new() { ["Interface"] = new JsonObject { ["Address"] = Chosen } },
            "Join" => Join(names[Text(request, "EndpointID")]),
            "ProgramExternalConnectivity" or "RevokeExternalConnectivity" when Published is not null => [],
            "EndpointOperInfo" when Published is not null =>
                new() { ["Value"] = new JsonObject { ["com.docker.network.portmap"] = JsonNode.Parse(Published) } },
            "DiscoverNew" or "DiscoverDelete" or "ReleasePool" or "CreateNetwork" or "DeleteNetwork" or "CreateEndpoint"
                or "DeleteEndpoint" or "Leave" => [],
            _ => (JsonObject?)null,
        };
        if (response is null || method is "Activate" or "GetCapabilities" or "GetDefaultAddressSpaces")
            return response;
        var subject = Subject(method, request);
        if (method == "DeleteEndpoint")
            Unplug(subject);
        Done.Add($"{method} {subject}".Trim());
        return response;
    }

    private static string Text(JsonObject request, string member) => (string?)request[member] ?? "";

    private string Subject(string method, JsonObject request)
    {
        if (method == "CreateNetwork")
            names[Text(request, "NetworkID")] = Text(request["Options"]!["com.docker.network.generic"]!.AsObject(), "color");
        if (method == "CreateEndpoint")
            names[Text(request, "EndpointID")] = (Text(request["Interface"]!.AsObject(), "Address") + Chosen).Split('/')[0];
        var id = request.ContainsKey("EndpointID") ? Text(request, "EndpointID") : Text(request, "NetworkID");
        return id.Length > 0 ? names[id] : method == "ReleaseAddress" ? Text(request, "Address") : "";
    }

    private JsonObject Address(string wanted)
    {
        var start = Range[..(Range.LastIndexOf('.') + 1)];
        var address = wanted.Length > 0
            ? wanted
            : Given ?? Enumerable.Range(1, 250).Select(last => start + last).First(free => !given.Contains(free));
        return given.Add(IPAddress.Parse(address).ToString())
            ? new() { ["Address"] = $"{address}/24" }
            : new() { ["Err"] = $"{address} is taken" };
    }

    private JsonObject Join(string address)
    {
        var response = new JsonObject { ["InterfaceName"] = new JsonObject { ["SrcName"] = Plug(address), ["DstPrefix"] = "pet" } };
        foreach (var (member, value) in Joined)
            response[member] = JsonNode.Parse(value);
        return response;
    }
}
