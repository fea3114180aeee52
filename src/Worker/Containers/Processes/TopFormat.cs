using Orchestrator.Shared.Model.Engine;

namespace Orchestrator.Worker.Containers.Processes;

/// <summary>
/// The columns that arguments of ps(1) select. Arguments that select processes have no effect, because the list always has the container's
/// processes.
/// </summary>
/// <remarks>
/// Docker runs the host's ps and guesses the columns from its output. This code reads /proc instead. So the host needs no ps, nothing has
/// to be guessed, and no argument from a client reaches a program.
/// </remarks>
internal sealed record TopFormat(IReadOnlyList<ProcessColumn> Columns)
{
    private const string Offered = "use -ef, -e, aux, ax, or -o with a list of columns";

    /// <exception cref="InvalidContainerException">An argument or a column is not supported.</exception>
    internal static TopFormat Parse(string? arguments)
    {
        var words = new Queue<string>((arguments ?? "").Split([' ', '\t', ','], StringSplitOptions.RemoveEmptyEntries).Length == 0
            ? ["-ef"]
            : arguments!.Split([' ', '\t'], StringSplitOptions.RemoveEmptyEntries));
        var own = new List<ProcessColumn>();
        IReadOnlyList<ProcessColumn>? named = null;
        while (words.TryDequeue(out var word))
        {
            // Ps reads these two as BSD options, which is what people mean.
            var dashed = word.StartsWith('-') && word is not ("-aux" or "-axu");
            var letters = word.TrimStart('-');
            if (word.StartsWith("--", StringComparison.Ordinal) || letters.Length == 0)
                throw Refused(word);
            for (var i = 0; i < letters.Length; i++)
            {
                var letter = letters[i];
                if (letter == 'o')
                {
                    var list = letters[(i + 1)..];
                    own.AddRange(List(list.Length > 0 ? list : words.TryDequeue(out var next) ? next : throw Refused(word)));
                    break;
                }
                named = (dashed, letter) switch
                {
                    (true, 'f') => ProcessColumn.Full,
                    (true, 'e' or 'A' or 'w') => named ?? ProcessColumn.Short,
                    (false, 'u') => ProcessColumn.UserOriented,
                    (false, 'a' or 'x' or 'w') => named ?? ProcessColumn.Bsd,
                    _ => throw Refused(word),
                };
            }
        }
        return new TopFormat(own.Count > 0 ? own : named ?? ProcessColumn.Full);
    }

    private static IEnumerable<ProcessColumn> List(string text) => text.Split(',', StringSplitOptions.RemoveEmptyEntries).Select(word =>
        ProcessColumn.Find(word.ToLowerInvariant()) ?? throw new InvalidContainerException(
            "ps_args",
            $"unknown column '{word}' of ps: use one of {string.Join(", ", ProcessColumn.All.Select(c => c.Specifiers.Split(' ')[0]))}"));

    private static InvalidContainerException Refused(string word) =>
        new("ps_args", $"the argument '{word}' of ps is not supported: {Offered}");
}
