using System.Text.Json;
using Orchestrator.Cli.Client;
using Orchestrator.Shared.Model.Json;
using Orchestrator.Shared.Model.Volumes;

namespace Orchestrator.Cli.Commands.Volumes;

/// <summary>Adds the cluster's record to <c>orch volume inspect</c>, as the member <c>Owned</c>.</summary>
internal static class OwnedVolumeInspection
{
    /// <summary>This host's volume of the name, or else the owned volume on another node.</summary>
    internal static async Task<JsonElement> ReadAsync(EngineClient client, string name, CancellationToken stop)
    {
        var owned = await FindRecordAsync(client, name, stop);
        JsonElement volume;
        try
        {
            volume = await client.GetJsonAsync($"/volumes/{EngineClient.Name(name)}", stop);
        }
        catch (EngineException e) when (e.Status == 404 && owned is not null)
        {
            var record = owned.Value.Deserialize(ModelJson.TypeInfo<VolumeOverview>())!;
            volume = JsonElement.Parse(ModelJson.Write(VolumeRow.ToVolume(record.Volume)));
        }

        return owned is { } found ? WithRecord(volume, found) : volume;
    }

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

    private static JsonElement WithRecord(JsonElement volume, JsonElement owned)
    {
        using var text = new MemoryStream();
        using (var json = new Utf8JsonWriter(text))
        {
            json.WriteStartObject();
            foreach (var member in volume.EnumerateObject())
                member.WriteTo(json);
            json.WritePropertyName("Owned");
            owned.WriteTo(json);
            json.WriteEndObject();
        }

        return JsonElement.Parse(text.ToArray());
    }
}
