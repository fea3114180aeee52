using System.Text.RegularExpressions;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Changes;

namespace Orchestrator.Cli.Commands.Changes;

/// <summary>
/// Joins the settings that one edit of a stack file changes: the keys that come or go together in one block, and the same change of several
/// volumes. An example is <c>volumes[data, wal].x-orch.backup.{to, keep}: added</c>.
/// </summary>
internal static partial class EditSummary
{
    private const int MaxNames = 6;

    internal static IEnumerable<ChangedSetting> Join(IEnumerable<ChangedSetting> settings) =>
        from setting in settings
        let parts = VolumeSetting().Match(setting.Key ?? "")
        group setting with { Key = parts.Success ? parts.Groups["rest"].Value : setting.Key } by parts.Groups["volume"].Value into volume
        from block in JoinBlocks(volume)
        group volume.Key by new Edit(block, volume.Key.Length > 0) into same
        select same.Key.IsOfVolumes ? same.Key.Change with { Key = $"volumes[{List(same)}].{same.Key.Change.Key}" } : same.Key.Change;

    /// <summary>A changed value keeps its own line, which shows that value.</summary>
    private static IEnumerable<ChangedSetting> JoinBlocks(IEnumerable<ChangedSetting> settings) => settings
        .GroupBy(one => one.Action == StackAction.Updated ? one.Key : $"{one.Action} {BlockOf(one)}", StringComparer.Ordinal)
        .Select(block => (block.Count() == 1 ? block.First() : JoinKeys([.. block])) with { Name = "" });

    /// <summary>Below <c>deploy</c> and <c>x-orch</c>, each key is a subject of its own.</summary>
    private static string BlockOf(ChangedSetting setting) =>
        Split(setting) is ["deploy" or "x-orch", _, ..] and var path ? $"{path[0]}.{path[1]}" : Split(setting)[0];

    private static ChangedSetting JoinKeys(List<ChangedSetting> block)
    {
        var paths = block.ConvertAll(Split);
        var shared = 0;
        while (paths.TrueForAll(path => path.Length > shared && path[shared] == paths[0][shared]))
            shared++;
        var names = paths.Where(path => path.Length > shared).Select(path => path[shared]);
        return ChangedSetting.Create($"{string.Join('.', paths[0][..shared])}.{{{List(names)}}}", block[0].Action);
    }

    private static string[] Split(ChangedSetting setting) => [.. Segment().Matches(setting.Key ?? setting.Name).Select(part => part.Value)];

    private static string List(IEnumerable<string> names) => names.Distinct(StringComparer.Ordinal).ToList() is { Count: > MaxNames } many
        ? $"{string.Join(", ", many[..MaxNames])} and {many.Count - MaxNames} more"
        : string.Join(", ", names.Distinct(StringComparer.Ordinal));

    [GeneratedRegex(@"^volumes(?:\[(?<volume>.+)\]|\.(?<volume>.+))\.(?<rest>x-orch\..+)$", RegexOptions.ExplicitCapture)]
    private static partial Regex VolumeSetting();

    /// <summary>The name of a list's item may have dots.</summary>
    [GeneratedRegex(@"(?:\[[^\]]*\]|[^.])+")]
    private static partial Regex Segment();

    private sealed record Edit(ChangedSetting Change, bool IsOfVolumes);
}
