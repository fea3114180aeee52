using System.Text.RegularExpressions;
using Orchestrator.Shared.Model.Changes;

namespace Orchestrator.Shared.Changes;

/// <summary>
/// Keeps a deploy from repeating what the last one has said about the same file. A notice counts as a question that was answered, so the
/// stack records its key for as long as its deploys raise it. A dry run, and a deploy after a failure, print all.
/// </summary>
public static partial class KnownNotices
{
    private const string Code = "Notice";

    /// <summary>An edit elsewhere in the file moves a notice's line, and does not make it new.</summary>
    public static string KeyOf(string notice) => Question.KeyOf(Code, StackInputs.DigestOf(Position().Replace(notice, "")));

    public static bool IsKey(string key) => key.StartsWith(Question.KeyOf(Code, ""), StringComparison.Ordinal);

    public static bool Contains(StackInputs? record, string notice) => record?.Answers?.ContainsKey(KeyOf(notice)) == true;

    public static StackInputs AddTo(StackInputs inputs, IEnumerable<string> notices)
    {
        var added = notices.Select(notice => KeyValuePair.Create(KeyOf(notice), true));
        return inputs with { Answers = added.UnionBy(inputs.Answers?.AsEnumerable() ?? [], answer => answer.Key).ToDictionary() };
    }

    [GeneratedRegex(@"\S+:[0-9]+:[0-9]+:", RegexOptions.NonBacktracking)]
    private static partial Regex Position();
}
