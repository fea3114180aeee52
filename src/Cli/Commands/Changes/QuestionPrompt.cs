using Orchestrator.Cli.Client;
using Orchestrator.Cli.Commands.Systems;
using Orchestrator.Shared.Model.Changes;
using Orchestrator.Shared.Model.Formats;
using Orchestrator.Shared.Model.Json;

namespace Orchestrator.Cli.Commands.Changes;

/// <summary>The side of a change that gets the answers to its questions: a terminal, a script or a browser.</summary>
internal interface IQuestioner
{
    /// <summary>A person is there.</summary>
    bool Asks { get; }

    /// <summary>The answer that needs no asking; null if the question is open.</summary>
    bool? FindAnswer(Question question);

    /// <summary>Shows the questions together. Returns an answer for each key, or throws if the change must not go on.</summary>
    Task<Dictionary<string, bool>> AskAsync(IReadOnlyList<Question> open, CancellationToken stop);
}

/// <summary>Asks a person at a terminal. A script gets each question's safe answer, or a refusal with the flags that answer.</summary>
/// <param name="isForced">The user has consented to every loss, also in a protected stack.</param>
internal sealed class QuestionPrompt(Invocation call, bool isForced) : IQuestioner
{
    internal bool IsForced => isForced;

    /// <summary>The codes of the questions to which the user has said yes.</summary>
    internal IReadOnlyList<string> Accepted { get; init; } = [];

    public bool Asks => !isForced && call.Shell.CanAsk;

    /// <summary>The parameters that tell the manager of the user's consent.</summary>
    internal (string Name, string? Value)[] Query =>
        [("force", isForced ? "1" : null), ("ask", Asks ? "1" : null), .. Accepted.Select(code => ("accept", (string?)code))];

    public bool? FindAnswer(Question question) => Accepted.Contains(question.Code) || (isForced && question.Choice is null) ? true : null;

    /// <exception cref="CommandException">The user has declined, or there is nobody to ask.</exception>
    public async Task<Dictionary<string, bool>> AskAsync(IReadOnlyList<Question> open, CancellationToken stop)
    {
        if (!Asks)
            throw new CommandException(string.Join('\n', [.. open.Select(Describe), Question.DescribeFlags(open)]));
        foreach (var question in open)
            await call.Shell.Out.WriteAsync($"WARNING: {question.Text}\n");
        var answers = new Dictionary<string, bool>(StringComparer.Ordinal);
        foreach (var (key, choice) in open.Select(question => (question.Key, question.Choice)))
            answers[key] = choice is null || await Confirmation.AskAsync(call, ControlCharacters.Escape(choice), stop);
        var needsConsent = open.Any(question => question.Choice is null);
        return !needsConsent || await Confirmation.AskAsync(call, "Are you sure you want to continue?", stop)
            ? answers
            : throw new CommandException("nothing was changed");
    }

    /// <summary>Sends a change, and asks about the losses for which the manager refuses it.</summary>
    /// <param name="send">Gets the path with the user's consent. A refused request has changed nothing.</param>
    /// <exception cref="CommandException">The user has declined.</exception>
    internal async Task<T> SendAsync<T>(string path, Func<string, Task<T>> send, CancellationToken stop)
    {
        path = EngineClient.Query(path, Query);
        while (true)
        {
            try
            {
                return await send(path);
            }
            catch (EngineException refused) when (refused.Problems is [{ Member: ChangePlan.LossMember }, ..])
            {
                await AskAsync([.. refused.Problems.Select(loss => new Question(ChangePlan.LossMember, loss.Item!, loss.Message))], stop);
                path = EngineClient.Query(path, ("stamp", refused.Problems[0].Stamp));
                path = refused.Problems.Aggregate(path, (query, loss) => EngineClient.Query(query, ("accept", loss.Item)));
            }
        }
    }

    /// <summary>Sends a request without a body. The response may have none either.</summary>
    internal Task<T> SendAsync<T>(HttpMethod method, string path, CancellationToken stop) where T : new() => SendAsync(
        path,
        query => call.Client.SendRawAsync(method, query, null, body => body.Length == 0 ? new() : ModelJson.Read<T>(body), stop),
        stop);

    private static string Describe(Question question) => ControlCharacters.Escape(question.Text);
}
