namespace Orchestrator.Shared.Scheduling;

/// <summary>Generates a name for a container or a service that the user did not name.</summary>
public static class NamePlan
{
    private static readonly string[] Adjectives =
    [
        "brave", "calm", "careful", "clear", "cosy", "eager", "early", "fair", "fond", "frank", "gentle", "glad", "honest", "keen", "kind",
        "lively", "merry", "mild", "neat", "patient", "polite", "proud", "quick", "quiet", "ready", "sharp",
        "steady", "sunny", "tidy", "warm",
        "wise", "witty",
    ];

    private static readonly string[] Instruments =
    [
        "alto", "banjo", "bassoon", "bell", "bugle", "cello", "cornet", "cymbal", "drum", "fiddle", "flute", "gong",
        "guitar", "harp", "horn",
        "lute", "lyre", "mandolin", "oboe", "organ", "piano", "piccolo", "rebec", "sitar", "tabor", "timpani",
        "triangle", "tuba", "ukulele",
        "viola", "violin", "zither",
    ];

    /// <summary>Draws names until one is free. From the fifth on they end in a number, so that there is always a free one.</summary>
    /// <param name="random">Returns random numbers from 0 on.</param>
    /// <param name="take">Takes the name if it is free, and returns whether it was.</param>
    public static string Generate(Func<int> random, Func<string, bool> take)
    {
        for (var attempt = 0; ; attempt++)
        {
            var draw = random();
            var name = $"{Adjectives[draw % Adjectives.Length]}_{Instruments[draw / Adjectives.Length % Instruments.Length]}";
            if (attempt >= 4)
                name += attempt / 4;
            if (take(name))
                return name;
        }
    }
}
