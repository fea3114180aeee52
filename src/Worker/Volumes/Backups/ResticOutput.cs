using System.Globalization;
using System.Text.Json;
using Orchestrator.Shared.Model.Volumes;

namespace Orchestrator.Worker.Volumes.Backups;

/// <summary>The tags that orch gives a snapshot, and restic's JSON. A snapshot's host is the volume's name.</summary>
internal static class ResticOutput
{
    internal const string OwnTag = "orch";
    internal const string IncompleteTag = "incomplete";
    private const string BeganEmptyTag = "began-empty";

    /// <summary>Retention selects by this tag. An incomplete snapshot loses it, so that it takes no complete one's place.</summary>
    internal static string HistoryTag(string history) => $"history={history}";

    /// <summary>restic separates tags by commas.</summary>
    internal static string Tags(BackupSnapshot snapshot) => string.Create(CultureInfo.InvariantCulture,
        $"{OwnTag},source={snapshot.Source},{HistoryTag(snapshot.History)},node={snapshot.Node.Replace(',', '_')},size={snapshot.SizeBytes},root={snapshot.Root}{(snapshot.BeganEmpty ? "," + BeganEmptyTag : "")}");

    /// <summary>Reads the output of <c>snapshots --json</c>. Returns the oldest first.</summary>
    internal static List<BackupSnapshot> ReadSnapshots(string output) => Read(output, root => root.ValueKind == JsonValueKind.Null
        ? []
        : root.EnumerateArray().Select(ReadSnapshot).OrderBy(snapshot => snapshot.Time).ToList());

    /// <summary>Reads the new snapshot's id from the output of <c>backup --json</c>. Older releases print only its beginning.</summary>
    internal static string ReadSnapshotId(string output) => Read(output, root => root.GetProperty("snapshot_id").GetString()!);

    private static T Read<T>(string output, Func<JsonElement, T> read)
    {
        try
        {
            var last = output.Split('\n', StringSplitOptions.TrimEntries).Last(line => line is "null" or ['[' or '{', ..]);
            using var json = JsonDocument.Parse(last);
            return read(json.RootElement);
        }
        catch (Exception e) when (e is JsonException or InvalidOperationException or KeyNotFoundException or FormatException)
        {
            throw new ResticException($"the output of restic cannot be read: use restic 0.14 or newer ({e.Message})", e);
        }
    }

    private static BackupSnapshot ReadSnapshot(JsonElement json)
    {
        var tags = json.GetProperty("tags").EnumerateArray().Select(tag => tag.ToString()).ToList();
        string Value(string key) => tags.Find(tag => tag.StartsWith(key + "=", StringComparison.Ordinal))?[(key.Length + 1)..] ?? "";
        return new()
        {
            Id = json.GetProperty("id").ToString(),
            Time = json.GetProperty("time").GetDateTimeOffset().ToUniversalTime(),
            Source = Value("source"),
            History = Value("history"),
            Node = Value("node"),
            Root = Value("root"),
            SizeBytes = long.TryParse(Value("size"), NumberStyles.None, CultureInfo.InvariantCulture, out var size) ? size : 0,
            BeganEmpty = tags.Contains(BeganEmptyTag),
            IsIncomplete = tags.Contains(IncompleteTag),
        };
    }
}
