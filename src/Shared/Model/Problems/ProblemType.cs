using System.Globalization;
using System.Text;
using Orchestrator.Shared.Model.Formats;

namespace Orchestrator.Shared.Model.Problems;

/// <summary>
/// One row of <see cref="ProblemTypes"/>. In its texts, <c>{name}</c> is the subject and <c>{x}</c> the argument x. The part
/// <c>[x?text]</c> is kept only with that argument, and <c>[x!text]</c> only without it. <see cref="ClusterProblem"/> describes the texts.
/// </summary>
public sealed record ProblemType(ProblemSeverity Severity, string Summary, string Message)
{
    public string Code { get; init; } = "";
    public string Advice { get; init; } = "";
    public string Command { get; init; } = "";

    /// <summary>Separated by spaces. Those of <see cref="IsDestructive"/> are offered last.</summary>
    public string Remedies { get; init; } = "";

    /// <summary>The things that it takes away from others.</summary>
    public Resources Breaks { get; init; }

    /// <summary>The things whose loss can cause it. Without any, it always stands alone.</summary>
    public Resources Needs { get; init; }

    /// <summary>Its words among the effects of its cause; by default the summary. Advice that is kept needs its warning here.</summary>
    public string Effect { get => field ?? Summary; init; }

    /// <summary>
    /// The part of the key after the subject; by default the code. Types that are stages or causes of one problem share it, so that its
    /// alert goes on when the cause changes. Receivers know the keys of released versions.
    /// </summary>
    public string Aspect { get => field ?? Code; init; }

    /// <summary>See <see cref="ClusterProblem.IsPast"/>.</summary>
    public bool IsPast { get => field || IsEvent; init; }

    /// <summary>It is announced once and has no alert. The cluster keeps it until it is acknowledged.</summary>
    public bool IsEvent { get => field || IsLoss; init; }

    /// <summary>It is an event for something that a change has taken away, and it outlasts its subject.</summary>
    public bool IsLoss { get; init; }

    /// <summary>It is a present state that a person may acknowledge. It is a notice from then on.</summary>
    public bool IsAcceptable { get; init; }

    /// <summary>A node with this problem does not serve its tasks' traffic.</summary>
    public bool ImpairsNode { get; init; }

    /// <summary>Its advice helps also while the cause lasts, so the cause's list of effects has it.</summary>
    public bool KeepsAdvice { get; init; }

    /// <summary>The state is a normal step for this long, and only then a problem.</summary>
    public TimeSpan Delay { get; init; }

    /// <summary>Whether the remedy gives data up.</summary>
    public static bool IsDestructive(string remedy) => remedy is "abandon" or "restore" or "removeNode";

    public static string Time(DateTimeOffset time) =>
        time.UtcDateTime.ToString("yyyy-MM-dd'T'HH:mm:ss.fff'Z'", CultureInfo.InvariantCulture);

    /// <param name="arguments">Those that are null or empty are left out. <c>part</c> tells the problems of one subject apart.</param>
    public ClusterProblem On(ProblemSubject subject, params ReadOnlySpan<(string Name, object? Value)> arguments)
    {
        var values = new Dictionary<string, string>(StringComparer.Ordinal);
        foreach (var (name, value) in arguments)
        {
            var text = value switch
            {
                DateTimeOffset time => Time(time),
                bool isSet => isSet ? "true" : null,
                _ => Convert.ToString(value, CultureInfo.InvariantCulture),
            };
            if (text is { Length: > 0 })
                values[name] = text;
        }

        if (subject.Title is { } title)
            values["title"] = title;
        string[] key = [subject.Kind, subject.Id, Aspect, values.GetValueOrDefault("part", "")];
        return new()
        {
            Key = string.Join('/', key.Where(part => part.Length > 0)).TrimEnd('/'), Code = Code, Kind = subject.Kind,
            Subject = subject.Name, SubjectId = subject.Id, Stack = subject.Stack, Severity = Severity, Arguments = values, IsPast = IsPast,
        };
    }

    internal string? FillCommand(ClusterProblem problem) =>
        Fill(problem.IsPast && Command.Length == 0 ? $"orch problems ack {Code} {{name}}" : Command, problem, ShellQuoting.Quote);

    /// <summary>Only the template is parsed, so brackets in an argument stay text. Null instead of an empty text.</summary>
    internal string? Fill(string template, ClusterProblem problem, Func<string, string>? quote = null)
    {
        var text = new StringBuilder();
        for (var at = 0; at < template.Length; at++)
        {
            if (template[at] is not ('{' or '['))
            {
                _ = template[at] == ']' ? text : text.Append(template[at]);
                continue;
            }

            var end = template.IndexOfAny(['}', '?', '!'], at);
            var value = template[(at + 1)..end] switch
            {
                "name" => problem.Subject,
                "code" => Code,
                var name => problem.Argument(name),
            };
            if (template[end] == '}')
                text.Append(value is null || quote is null ? value : quote(value));
            at = template[end] == '}' || (template[end] == '?') == (value is not null) ? end : template.IndexOf(']', end);
        }

        return text.Length > 0 ? text.ToString() : null;
    }
}
