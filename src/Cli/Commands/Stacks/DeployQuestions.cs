using Orchestrator.Cli.Commands.Changes;
using Orchestrator.Shared.Model.Changes;

namespace Orchestrator.Cli.Commands.Stacks;

/// <summary>
/// The questions of one deploy, and their answers. At the first open one, a dry run of all stages collects the others, so that the user
/// sees them together and before anything is sent.
/// </summary>
/// <param name="recorded">The stack's answers, by their keys.</param>
/// <param name="collect">Runs all stages with these questions, and changes nothing.</param>
internal sealed class DeployQuestions(IQuestioner user, IReadOnlyDictionary<string, bool> recorded, Func<DeployQuestions, Task> collect)
{
    private readonly Dictionary<string, bool> given = new(StringComparer.Ordinal);
    private readonly List<Question> open = [];

    /// <summary>Questions are only listed, and each gets the answer with which the dry run can go on.</summary>
    internal bool IsCollecting { get; set; }

    /// <summary>The <see cref="ChangePlan.Stamp"/> of the stack about which the person was asked first.</summary>
    internal string? Stamp { get; set; }

    internal bool HasPerson => user.Asks;

    internal IReadOnlyList<Question> Open => open;

    /// <summary>The answers for the stack's next record. One that no stage has needed is forgotten, so its question can return.</summary>
    internal Dictionary<string, bool> Recorded { get; } = new(StringComparer.Ordinal);

    /// <summary>The keys of the questions to which the person has said yes. The manager looks for those of its losses.</summary>
    internal IEnumerable<string> Accepted => given.Where(answer => answer.Value).Select(answer => answer.Key);

    /// <summary>Returns the answer. A question without a <see cref="Question.Choice"/> gets a yes, or ends the deploy.</summary>
    internal async Task<bool> AnswerAsync(Question question, CancellationToken stop)
    {
        if ((Recall(question) ?? Assume(question)) is { } known)
            return known;
        if (!open.Exists(other => other.Key == question.Key))
            open.Add(question);
        if (IsCollecting)
            return question.ScriptAnswer ?? true;

        IsCollecting = true;
        await collect(this);
        IsCollecting = false;
        foreach (var (key, answer) in await user.AskAsync([.. open], stop))
            given[key] = answer;
        open.Clear();
        return Recall(question)!.Value;
    }

    /// <summary>The user's own answer: by a flag, in this deploy, or in an earlier one. Null without one.</summary>
    internal bool? Recall(Question question)
    {
        var answer = user.FindAnswer(question) ?? Find(given) ?? (question.IsRecorded ? Find(recorded) : null);
        if (answer is { } known && question.IsRecorded)
            Recorded[question.Key] = known;
        return answer;

        bool? Find(IReadOnlyDictionary<string, bool> answers) => answers.TryGetValue(question.Key, out var found) ? found : null;
    }

    /// <summary>A script's answer is not recorded, so the next person is still asked.</summary>
    private bool? Assume(Question question) => user.Asks ? null : question.ScriptAnswer;
}
