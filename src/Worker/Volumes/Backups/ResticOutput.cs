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
    private const string DumpTag = "dump";
    private const string EmptyTag = "empty";

    /// <summary>
    /// Retention selects by this tag. Snapshots on request have one of their own, and an incomplete snapshot loses it, so that neither
    /// takes the place of a scheduled one in a period.
    /// </summary>
    internal static string HistoryTag(string history, bool isRequested) => $"{(isRequested ? "requested" : "history")}={history}";

    /// <summary>restic separates tags by commas.</summary>
    internal static string Tags(BackupSnapshot snapshot)
    {
        string?[] tags =
        [
            OwnTag, $"source={snapshot.Source}", HistoryTag(snapshot.History, snapshot.IsRequested),
            $"node={snapshot.Node.Replace(',', '_')}",
            snapshot.IsDump ? DumpTag : string.Create(CultureInfo.InvariantCulture, $"size={snapshot.SizeBytes},root={snapshot.Root}"),
            snapshot.StoredBytes is { } stored ? string.Create(CultureInfo.InvariantCulture, $"stored={stored}") : null,
            snapshot.SortedAt is { } at ? string.Create(CultureInfo.InvariantCulture, $"sorted={at.ToUnixTimeSeconds()}") : null,
            snapshot.BeganEmpty ? BeganEmptyTag : null, snapshot.Fingerprint is { } state ? $"state={state}" : null,
            snapshot.Files is { } image ? $"files={image}" : null, snapshot.IsEmpty ? EmptyTag : null,
        ];
        return string.Join(',', tags.OfType<string>());
    }

    /// <summary>Reads the output of <c>stats --json</c>.</summary>
    internal static (long Bytes, long Files) ReadSize(string output) =>
        Read(output, root => (root.GetProperty("total_size").GetInt64(),
            root.TryGetProperty("total_file_count", out var files) ? files.GetInt64() : 0));

    /// <summary>Reads the output of <c>snapshots --json</c>. Returns the oldest first.</summary>
    internal static List<BackupSnapshot> ReadSnapshots(string output) => Read(output, root => root.ValueKind == JsonValueKind.Null
        ? []
        : root.EnumerateArray().Select(ReadSnapshot).OrderBy(snapshot => snapshot.Order).ToList());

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
            SortedAt = long.TryParse(Value("sorted"), NumberStyles.None, CultureInfo.InvariantCulture, out var seconds)
                && seconds < DateTimeOffset.MaxValue.ToUnixTimeSeconds()
                ? DateTimeOffset.FromUnixTimeSeconds(seconds)
                : null,
            Source = Value("source"),
            Volume = json.GetProperty("hostname").ToString(),
            History = Value("history") + Value("requested"),
            IsRequested = Value("requested").Length > 0,
            Set = Value("set") is { Length: > 0 } set ? set : null,
            IsDump = tags.Contains(DumpTag),
            Fingerprint = Value("state") is { Length: > 0 } state ? state : null,
            Node = Value("node"),
            Root = Value("root"),
            Files = Value("files") is { Length: > 0 } image ? image : null,
            SizeBytes = long.TryParse(Value("size"), NumberStyles.None, CultureInfo.InvariantCulture, out var size) ? size : 0,
            StoredBytes = long.TryParse(Value("stored"), NumberStyles.None, CultureInfo.InvariantCulture, out var stored) ? stored : null,
            BeganEmpty = tags.Contains(BeganEmptyTag),
            IsEmpty = tags.Contains(EmptyTag),
            IsIncomplete = tags.Contains(IncompleteTag),
        };
    }
}
