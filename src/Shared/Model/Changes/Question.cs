using Orchestrator.Shared.Model.Problems;

namespace Orchestrator.Shared.Model.Changes;

/// <summary>A decision that a change needs from its user. Every front end shows all questions of a change together.</summary>
/// <param name="Code">One of <see cref="QuestionCodes"/>, or the code of a loss. <c>--accept</c> takes it.</param>
/// <param name="Key">Identifies the question among those of its stack.</param>
/// <param name="Text">The finding, and the way to avoid it.</param>
public sealed record Question(string Code, string Key, string Text)
{
    /// <summary>The argument of a loss that needs consent also from a script. It says how to avoid the loss.</summary>
    public const string Alternative = "alternative";

    /// <summary>The words of a question after which the change goes on with either answer. Null: a no ends the change.</summary>
    public string? Choice { get; init; }

    /// <summary>The answer where nobody can be asked. Null: the change is refused there.</summary>
    public bool? ScriptAnswer { get; init; }

    /// <summary>The stack records the answer for as long as its deploys raise the question.</summary>
    public bool IsRecorded { get; init; }

    public static Question About(string code, string subject, string text) => new(code, KeyOf(code, subject), text);

    public static string KeyOf(string code, string subject) => $"{code}/{subject}";

    /// <param name="loss">With its rendered message.</param>
    public static Question For(ClusterProblem loss)
    {
        var advice = loss.Type == ProblemTypes.FileDropped
            ? "to keep them, name that file and the others with -c, or for a watched branch in COMPOSE_FILE of a committed .env"
            : loss.Argument(Alternative);
        var isGrave = ProblemTypes.NeedsConsent(loss.Type) || advice is not null;
        return new(loss.Code, loss.Key, $"after this change {loss.Message}{(advice is null ? "" : $"; {advice}")}")
        {
            ScriptAnswer = isGrave ? null : true,
        };
    }

    /// <summary>The last line of a refusal where nobody can be asked.</summary>
    public static string DescribeFlags(IEnumerable<Question> open) =>
        "nothing was changed. To make this change anyway, run orch with "
        + string.Join(' ', open.Select(question => $"--accept {question.Code}").Distinct(StringComparer.Ordinal));

    /// <summary>The last line of a refusal that only <c>--force</c> overrides.</summary>
    public static Problem AdviseForce() =>
        new("", "nothing was changed. To make this change anyway, run orch with --force") { Member = ChangePlan.ForceMember };

    /// <summary>The question as a part of a refusal, after which a client asks it and sends its request again.</summary>
    public Problem ToProblem() => new("", Text) { Member = ChangePlan.LossMember, Item = Key };
}

/// <summary>The codes of the questions that a deploy's files and checkout raise.</summary>
public static class QuestionCodes
{
    public const string DatabaseUploaded = nameof(DatabaseUploaded);
    public const string FileMissing = nameof(FileMissing);
    public const string ImageBuilt = nameof(ImageBuilt);
    public const string MeaningChanged = nameof(MeaningChanged);
    public const string OverrideRead = nameof(OverrideRead);
    public const string SentinelMisled = nameof(SentinelMisled);
    public const string ServiceRemoved = nameof(ServiceRemoved);
    public const string TagMoved = nameof(TagMoved);
    public const string VariableOverridden = nameof(VariableOverridden);
    public const string VariableUnset = nameof(VariableUnset);

    /// <summary>These codes and those of the losses, in order.</summary>
    public static IReadOnlyList<string> ListAll()
    {
        string[] own =
        [
            DatabaseUploaded, FileMissing, ImageBuilt, MeaningChanged, OverrideRead, SentinelMisled, ServiceRemoved, TagMoved,
            VariableOverridden, VariableUnset,
        ];
        return [.. own.Concat(ProblemTypes.All.Where(type => type.IsLoss).Select(type => type.Code)).Order(StringComparer.Ordinal)];
    }
}
