using System.Net;
using System.Net.NetworkInformation;
using Orchestrator.Shared.Hosting;
using Orchestrator.Tests.Doubles;
using Orchestrator.Worker.Engine.Api;
using Orchestrator.Worker.Network;
using Orchestrator.Worker.Network.Overlay;
using Orchestrator.Worker.Network.State;

namespace Orchestrator.Tests.Unit.Worker.Network;

/// <summary>A daemon starts whatever its network files hold.</summary>
public sealed class NetworkStoreTests : IDisposable
{
    private readonly string root = Directory.CreateTempSubdirectory("orch-unit-").FullName;
    private readonly RecordingLogger<NetworkStoreTests> log = new();
    private readonly CorruptRecordStore unreadable;
    private readonly NetworkStore store;

    public NetworkStoreTests()
    {
        unreadable = new CorruptRecordStore(CorruptRecordStore.FolderOf(root), log);
        store = new NetworkStore(Path.Combine(root, "network"), unreadable);
        store.SaveNetworks(new([Named("one"), Named("two")]));
        store.SaveServices(new ServiceTable { Version = 4 });
        store.SaveTunnels(TunnelTable.None);
        foreach (var id in new[] { "a", "b" })
        {
            var endpoint = new EndpointInfo
            {
                NetworkId = "one", InterfaceName = "eth0", Address = IPAddress.Loopback, PrefixLength = 24, Gateway = IPAddress.Loopback,
                Mac = PhysicalAddress.None,
            };
            store.SaveSandbox(
                new(new() { Id = id, Hostname = id, Name = id },
                    new() { NetnsPath = id, ResolvConf = "", Endpoints = [endpoint], Ports = [] }, 53));
        }
    }

    public void Dispose() => Directory.Delete(root, recursive: true);

    public static TheoryData<string, string> Damages =>
    [
        .. from file in new[] { "networks.json", "services.json", "tunnels.json", "sandboxes/a.json", "notes.json" }
           from content in new[] { "", "\0\0\0\0", "{\"cut", "null", "[]", "{\"networks\":null}", "7" }
           select (file, content),
    ];

    [Theory]
    [MemberData(nameof(Damages))]
    public void A_damaged_file_costs_what_it_describes_and_is_kept(string file, string content)
    {
        File.WriteAllText(Path.Combine(root, "network", file), content);
        var networks = store.LoadNetworks().Networks;
        var services = store.LoadServices();
        var tunnels = store.LoadTunnels();
        var sandboxes = store.LoadSandboxes().Select(s => s.Request.Id).Order().ToArray();
        var metadata = new HostNetworkMetadataStore(Path.Combine(root, "network", "notes.json"), unreadable);

        Assert.Equal(file == "networks.json" ? 0 : 2, networks.Length);
        Assert.Equal(file != "services.json", services is not null);
        Assert.True(file == "tunnels.json" || tunnels is not null);
        Assert.Equal(file == "sandboxes/a.json" ? ["b"] : ["a", "b"], sandboxes);
        Assert.Null(metadata.Find("one"));
        metadata.Set("one", new());
        if (log.Lines.IsEmpty)
            Assert.Contains(file, new[] { "tunnels.json", "notes.json" }); // an empty object, or none, says that there is nothing
        else
            Assert.Equal(content, File.ReadAllText(Path.Combine(root, "unreadable", Path.GetFileName(file))));
    }

    [Fact]
    public void A_network_that_cannot_be_read_costs_that_network_alone()
    {
        var path = Path.Combine(root, "network", "networks.json");
        File.WriteAllText(
            path, File.ReadAllText(path).Replace("\"name\":\"two\"", "\"name\":{\"of\":\"a later release\"}", StringComparison.Ordinal));
        var file = store.LoadNetworks();
        Assert.Equal("one", Assert.Single(file.Networks).Name);
        Assert.StartsWith("The record of this host's networks cannot be read", Assert.Single(log.Lines), StringComparison.Ordinal);
    }

    private static HostNetwork Named(string name) =>
        new() { Id = name, Name = name, Subnets = [new(IPNetwork.Parse("10.1.0.0/24"), IPAddress.Parse("10.1.0.1"))] };
}
