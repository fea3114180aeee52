using System.Collections.Immutable;
using Orchestrator.Tests.Histories.Site;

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

    /// <summary>A stream of its own, so that the site's steps only come between those that the seed has without them.</summary>
    private readonly Doubles.SeededRandom siteRandom = new(seed ^ 0x5173_0000_0000_0000);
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
        var siteRound = DrawSite();

        var databaseRound = random.Chance(70) ? 0 : 1;
        for (var round = 0; round < Rounds; round++)
        {
            var movesDatabase = topics.HasFlag(Topics.Renames) && random.Chance(25);
            Draw(Steps.Databases, round == databaseRound || movesDatabase ? 1 : 0);
            Draw(Steps.Changes, 1 + random.Below(2));
            DrawSiteRelease(round - siteRound);
            Draw(round == 0 && random.Chance(80) ? Steps.Parse("deploy") : Steps.Deploys, 1);
            Draw(Steps.Writes, random.Below(3));
            DrawSiteActs(round - siteRound);
            Draw(Steps.Events, random.Chance(70) ? 1 : 0);
        }

        return [.. history];
    }

    /// <summary>Returns the round in which programs begin to act. Until then the folder is unwritten: a case of its own.</summary>
    private int DrawSite()
    {
        if (!siteRandom.Chance(40))
            return Rounds;
        topics |= Topics.Site;
        history.Add(SiteSteps.Mount);
        Draw([SiteSteps.SetupService], siteRandom.Chance(40) ? 1 : 0, siteRandom);
        return siteRandom.Below(3);
    }

    /// <param name="age">The rounds since programs began to act.</param>
    private void DrawSiteRelease(int age)
    {
        Draw(SiteSteps.Releases, siteRandom.Chance(75) ? 1 : 0, siteRandom);
        var migrates = age >= 0 && siteRandom.Chance(age == 0 ? 15 : 80);
        Draw(SiteSteps.Migrations, migrates ? 1 + siteRandom.Below(3) : 0, siteRandom);
    }

    private void DrawSiteActs(int age)
    {
        if (age < 0)
            return;
        Draw([SiteSteps.Open], siteRandom.Chance(60) ? 1 : 0, siteRandom);
        Draw(age == 0 ? SiteSteps.AttributeActs : SiteSteps.Acts, siteRandom.Below(age == 0 ? 2 : 3), siteRandom);
    }

    private void Draw(ImmutableArray<Step> steps, int count) => Draw(steps, count, random);

    private void Draw(ImmutableArray<Step> steps, int count, Doubles.SeededRandom stream)
    {
        var weighted = steps.Where(IsAvailable).SelectMany(step => Enumerable.Repeat(step, step.Weight)).ToList();
        for (var i = 0; i < count && weighted.Count > 0; i++)
            history.Add(weighted[stream.Below(weighted.Count)]);
    }

    private bool IsAvailable(Step step) => topics.HasFlag(step.Topics);
}
