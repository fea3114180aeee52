using System.Text.Json;
using Orchestrator.Cli.Client;
using Orchestrator.Shared.Model.Json;
using Orchestrator.Shared.Model.Volumes;
using Orchestrator.Shared.Volumes;

namespace Orchestrator.Cli.Commands.Volumes;

/// <summary>Adds to <c>orch volume inspect</c> the cluster's record as <c>Owned</c>, and what the nodes have as <c>Copies</c>.</summary>
internal static class OwnedVolumeInspection
{
    /// <summary>This host's volume of the name, or else the primary's, or else that of the first node that has one.</summary>
    /// <param name="node">The id or hostname of the node whose volume is wanted instead.</param>
    internal static async Task<JsonElement> ReadAsync(Invocation call, string name, string? node, CancellationToken stop)
    {
        var owned = await FindRecordAsync(call.Client, name, stop);
        var (local, missing) = (default(JsonElement?), default(EngineException));
        try
        {
            local = await call.Client.GetJsonAsync($"/volumes/{EngineClient.Name(name)}", stop);
        }
        catch (EngineException e) when (e.Status == 404)
        {
            missing = e;
        }

        if (local is { } plain && owned is null && node is null)
            return plain;
        var disks = new NodeVolumeList(
            await NodeVolumeList.AskAsync(call.Client, name, stop),
            owned is { } json && ModelJson.Type<VolumeOverview>().Read(json) is { } record
                ? [record]
                : await call.Client.OwnedVolumesAsync(stop));
        await call.WarnAsync(disks.Warnings);
        var copies = disks.Rows.Where(row => row.Volume.Name == name || VolumeCopyNames.FindOriginal(row.Volume) == name)
            .OrderBy(row => row.Owned is null).ThenBy(row => row.Node, StringComparer.Ordinal).ToList();
        var named = copies.FindAll(row => row.Volume.Name == name);
        if (node is not null)
        {
            var wanted = named.Find(row => row.Node == node || row.NodeId.Value == node)
                ?? throw new EngineException(404, $"get {name}: no such volume is known on node {node}", []);
            return Extend(ToJson(wanted), owned, copies);
        }

        // Scripts ask whether this host has a volume before they create it, so another node's plain volume is only named.
        if ((local ?? named.Where(IsOfCluster).Select(row => (JsonElement?)ToJson(row)).FirstOrDefault()) is { } volume)
            return Extend(volume, owned, copies);
        var holders = string.Join(", ", named.Select(row => row.Node));
        throw named.Count == 0 ? missing! : new(404, $"{missing!.Message} here; it is on {holders}: specify the node with --node", []);
    }

    private static bool IsOfCluster(VolumeRow row) => row.Owned is not null || VolumeCopyNames.IsOfCluster(row.Volume);

    private static JsonElement ToJson(VolumeRow row) => JsonElement.Parse(ModelJson.Write(row.Volume with { UsageData = null }));

    private static async Task<JsonElement?> FindRecordAsync(EngineClient client, string name, CancellationToken stop)
    {
        try
        {
            return await client.GetJsonAsync(VolumeQueries.PathOf(name), stop);
        }
        catch (EngineException e) when (VolumeQueries.IsUnknown(e))
        {
            return null;
        }
    }

    private static void Write(Utf8JsonWriter json, VolumeRow copy)
    {
        json.WriteStartObject();
        json.WriteString("Name", copy.Volume.Name);
        json.WriteString("Node", copy.Node);
        json.WriteString("NodeID", copy.NodeId.Value);
        json.WriteString("Role", copy.Role);
        json.WriteString("Mountpoint", copy.Volume.Mountpoint);
        json.WriteEndObject();
    }

    private static JsonElement Extend(JsonElement volume, JsonElement? owned, List<VolumeRow> copies)
    {
        using var text = new MemoryStream();
        using (var json = new Utf8JsonWriter(text))
        {
            json.WriteStartObject();
            foreach (var member in volume.EnumerateObject())
                member.WriteTo(json);
            if (owned is { } record)
            {
                json.WritePropertyName("Owned");
                record.WriteTo(json);
            }

            json.WriteStartArray("Copies");
            copies.ForEach(copy => Write(json, copy));
            json.WriteEndArray();
            json.WriteEndObject();
        }

        return JsonElement.Parse(text.ToArray());
    }
}
