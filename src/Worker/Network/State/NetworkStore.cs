using System.Collections.Immutable;
using System.Text.Json;
using Orchestrator.Shared.Hosting;
using Orchestrator.Shared.Model.Json;
using Orchestrator.Shared.Protocol;
using Orchestrator.Worker.Network.Overlay;

namespace Orchestrator.Worker.Network.State;

/// <summary>The networks of this host.</summary>
internal sealed record NetworksFile(ImmutableArray<HostNetwork> Networks);

/// <summary>
/// The state of the networks in <c>data-root/network</c>. A crash leaves each file as before or after a write. Namespaces and rules are
/// gone after a reboot, so only networks and access rules are flushed to disk; after a power cut the other files may be empty.
/// </summary>
internal sealed class NetworkStore(string root, CorruptRecordStore unreadable)
{
    private readonly string sandboxes = Directory.CreateDirectory(Path.Combine(root, "sandboxes")).FullName;
    private readonly ServiceTableFile services = new(Path.Combine(root, "services.json"));

    /// <summary>Loads the networks. From a damaged file it takes those that can still be read.</summary>
    internal NetworksFile LoadNetworks()
    {
        var path = Path.Combine(root, "networks.json");
        NetworksFile? salvaged = null;
        return Load(path, Json(NetworkJson.NetworksFile), "this host's networks",
            file => !file.Networks.IsDefault && file.Networks.All(IsValid), text => salvaged = Salvage(text))
            ?? salvaged ?? new NetworksFile([]);
    }

    internal void SaveNetworks(NetworksFile file) =>
        AtomicFile.Replace(
            Path.Combine(root, "networks.json"), NetworkJson.NetworksFile.Write(file));

    internal ServiceTable? LoadServices() => Load(services.Path, ServiceTableFile.Parse, "the services' ports and names", _ => true);

    internal void SaveServices(ServiceTable table) => services.Save(table);

    internal TunnelTable? LoadTunnels() =>
        Load(Path.Combine(root, "tunnels.json"), Json(NetworkJson.TunnelTable), "the tunnels to other hosts", _ => true);

    internal void SaveTunnels(TunnelTable table) => Save(Path.Combine(root, "tunnels.json"), table, NetworkJson.TunnelTable);

    internal AccessTable? LoadAccess() =>
        Load(Path.Combine(root, "access.json"), Json(ModelJson.Type<AccessTable>()), "the rules about who may connect", _ => true);

    /// <summary>A table with rules is flushed: a port that outlasts a power cut must not lose its rule.</summary>
    internal void SaveAccess(AccessTable table)
    {
        var path = Path.Combine(root, "access.json");
        if (table.IsEmpty)
            File.Delete(path);
        else if (table.Services.Count + table.ConfinedStacks.Count == 0)
            Save(path, table, ModelJson.Type<AccessTable>());
        else
            AtomicFile.Replace(path, ModelJson.Write(table));
    }

    internal IReadOnlyList<SandboxFile> LoadSandboxes() =>
    [
        .. Directory.GetFiles(sandboxes, "*.json")
            .Select(path => Load(path, Json(NetworkJson.SandboxFile),
                $"the networks of container {Path.GetFileNameWithoutExtension(path)}", IsValid))
            .OfType<SandboxFile>(),
    ];

    internal void SaveSandbox(SandboxFile file) => Save(SandboxPath(file.Request.Id), file, NetworkJson.SandboxFile);

    internal void DeleteSandbox(string id) => File.Delete(SandboxPath(id));

    /// <summary>Deletes all files. The store can be used again.</summary>
    internal void DeleteAll()
    {
        if (Directory.Exists(root))
            Directory.Delete(root, recursive: true);
        Directory.CreateDirectory(sandboxes);
    }

    private string SandboxPath(string id) => Path.Combine(sandboxes, id + ".json");

    private static Func<byte[], T?> Json<T>(JsonType<T> type) => text => type.Read(text);

    private static bool IsValid(HostNetwork network) =>
        network is { Id: not null, Name: not null } && (network.HasNullIpam || !network.Subnets.IsEmpty);

    private static bool IsValid(SandboxFile file) =>
        file is { Request: { Endpoints.IsDefault: false }, Sandbox: { Endpoints.IsDefault: false, Ports.IsDefault: false } };

    /// <param name="what">Describes the content for the log.</param>
    /// <param name="isValid">Whether the content is complete.</param>
    /// <param name="salvage">Gets the content of a damaged file before that is moved away.</param>
    private T? Load<T>(string path, Func<byte[], T?> parse, string what, Func<T, bool> isValid, Action<byte[]>? salvage = null)
        where T : class
    {
        if (!File.Exists(path))
            return null;
        try
        {
            var text = File.ReadAllBytes(path);
            try
            {
                return parse(text) is { } read && isValid(read) ? read : throw new JsonException("it is incomplete");
            }
            catch (Exception damage) when (!LoopWork.EndsProcess(damage))
            {
                salvage?.Invoke(text);
                throw;
            }
        }
        catch (Exception damage) when (!LoopWork.EndsProcess(damage))
        {
            unreadable.Move(path, what, damage.Message);
            return null;
        }
    }

    private static NetworksFile? Salvage(byte[] text)
    {
        try
        {
            using var file = JsonDocument.Parse(text);
            var all = file.RootElement.GetProperty("networks").EnumerateArray().Select(TryRead).OfType<HostNetwork>().Where(IsValid);
            return new([.. all]);
        }
        catch (Exception damage) when (damage is JsonException or KeyNotFoundException or InvalidOperationException)
        {
            return null;
        }
    }

    private static HostNetwork? TryRead(JsonElement network)
    {
        try
        {
            return NetworkJson.HostNetwork.Read(network);
        }
        catch (Exception damage) when (!LoopWork.EndsProcess(damage))
        {
            return null; // the whole file's damage is logged
        }
    }

    private static void Save<T>(string path, T value, JsonType<T> type) =>
        AtomicFile.ReplaceUnsynced(path, type.Write(value));
}
