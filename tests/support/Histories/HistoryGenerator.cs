using System.Collections.Immutable;

namespace Orchestrator.Tests.Histories;

/// <summary>Draws a project, and then rounds of changes, a deploy, writes and events.</summary>
/// <remarks>Each history has only a few topics, so that its steps meet each other (swarm testing).</remarks>
internal sealed class HistoryGenerator(ulong seed)
{
    private const int Rounds = 5;

    private static readonly Topics[] Mounts = [Topics.Code, Topics.Code, Topics.Settings, Topics.Uploads, Topics.Database, Topics.Database];

    /// <summary>The slow topics are rare.</summary>
    private static readonly (Topics Topic, int Percent)[] Extras =
    [
        (Topics.Code, 20), (Topics.Settings, 15), (Topics.Uploads, 25), (Topics.Database, 20), (Topics.Renames, 30), (Topics.Failures, 40),
        (Topics.Restarts, 45), (Topics.Backups, 15), (Topics.Registry, 20), (Topics.Nodes, 8),
    ];

    private readonly Doubles.SeededRandom random = new(seed);
    private readonly List<Step> history = [];
    private Topics topics;

    internal static ImmutableArray<Step> Generate(ulong seed) => new HistoryGenerator(seed).Generate();

    private ImmutableArray<Step> Generate()
    {
        topics = Mounts[random.Below(Mounts.Length)];
        foreach (var (topic, percent) in Extras)
            topics |= random.Chance(percent) ? topic : Topics.None;
        // A stream of its own, so that a history without this topic does not depend on it.
        var hasInputs = new Doubles.SeededRandom(~seed).Chance(topics.HasFlag(Topics.Registry) ? 70 : 30);
        topics |= hasInputs ? Topics.Inputs : Topics.None;
        history.AddRange(Steps.Foundations.Where(IsAvailable));
        history.AddRange(Steps.Options.Where(IsAvailable).Where(_ => random.Chance(60)));

        var databaseRound = random.Chance(70) ? 0 : 1;
        for (var round = 0; round < Rounds; round++)
        {
            var movesDatabase = topics.HasFlag(Topics.Renames) && random.Chance(25);
            Draw(Steps.Databases, round == databaseRound || movesDatabase ? 1 : 0);
            Draw(Steps.Changes, 1 + random.Below(2));
            Draw(round == 0 && random.Chance(80) ? Steps.Parse("deploy") : Steps.Deploys, 1);
            Draw(Steps.Writes, random.Below(3));
            Draw(Steps.Events, random.Chance(70) ? 1 : 0);
        }

        return [.. history];
    }

    private void Draw(ImmutableArray<Step> steps, int count)
    {
        var weighted = steps.Where(IsAvailable).SelectMany(step => Enumerable.Repeat(step, step.Weight)).ToList();
        for (var i = 0; i < count && weighted.Count > 0; i++)
            history.Add(weighted[random.Below(weighted.Count)]);
    }

    private bool IsAvailable(Step step) => topics.HasFlag(step.Topics);
}
