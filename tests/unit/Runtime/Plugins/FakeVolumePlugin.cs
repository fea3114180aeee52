using System.Text.Json;
using System.Text.Json.Nodes;

namespace Orchestrator.Tests.Unit.Runtime.Plugins;

/// <summary>
/// A plugin with volumes in a folder. It counts their mounts, as Docker asks of plugins. Records <c>Create data</c>, <c>Mount data c1</c>…
/// </summary>
/// <param name="folder">Holds a folder for each volume.</param>
internal sealed class FakeVolumePlugin(string folder) : FakePlugin
{
    internal string Scope { get; set; } = "global";

    /// <param name="socket">Where it listens.</param>
    /// <param name="folder">Holds a folder for each volume.</param>
    internal static async Task<FakeVolumePlugin> StartAsync(string socket, string folder)
    {
        var plugin = new FakeVolumePlugin(folder);
        await plugin.ListenAsync(socket);
        return plugin;
    }

    protected override JsonObject? Respond(string method, JsonObject request)
    {
        var name = (string?)request["Name"] ?? "";
        var path = Path.Combine(folder, name);
        if (method is "Create" or "Remove" or "Mount" or "Unmount")
            Done.Add($"{method} {name} {(string?)request["ID"]}".Trim());
        switch (method)
        {
            case "Activate":
                return new() { ["Implements"] = new JsonArray("VolumeDriver") };
            case "Capabilities":
                return new() { ["Capabilities"] = new JsonObject { [nameof(Scope)] = Scope } };
            case "Create":
                Directory.CreateDirectory(path);
                File.WriteAllText(Path.Combine(folder, name + ".options"), JsonSerializer.Serialize(request["Opts"]));
                return [];
            case "List":
                return new()
                {
                    ["Volumes"] = new JsonArray(
                        [.. Directory.GetDirectories(folder).Order(StringComparer.Ordinal).Select(d => Volume(Path.GetFileName(d)))]),
                };
            case var _ when !Directory.Exists(path):
                return new() { ["Err"] = $"volume {name} is not here" };
            case "Get":
                return new() { ["Volume"] = Volume(name) };
            case "Remove":
                Directory.Delete(path, recursive: true);
                return [];
            default:
                return new() { ["Mountpoint"] = path };
        }
    }

    private JsonObject Volume(string name) =>
        new() { ["Name"] = name, ["Mountpoint"] = Path.Combine(folder, name), ["CreatedAt"] = "2024-05-01T10:00:00Z" };
}
