using System.Globalization;
using Orchestrator.Shared.Hosting;
using Orchestrator.Shared.Model.Engine;

namespace Orchestrator.Worker.Engine.Containers.Processes;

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
    private const string Offered = "use -ef, -e, aux, ax, or -o with a list of columns, and --sort";
    private const string SortFlag = "--sort";

    /// <summary>The columns of <c>--sort</c>, the most significant first.</summary>
    private IReadOnlyList<(ProcessColumn Column, int Direction)> Order { get; init; } = [];

    /// <exception cref="InvalidContainerException">An argument or a column is not supported.</exception>
    internal static TopFormat Parse(string? arguments)
    {
        var words = new Queue<string>((arguments ?? "").Split([' ', '\t', ','], StringSplitOptions.RemoveEmptyEntries).Length == 0
            ? ["-ef"]
            : arguments!.Split([' ', '\t'], StringSplitOptions.RemoveEmptyEntries));
        var own = new List<ProcessColumn>();
        var order = new List<(ProcessColumn, int)>();
        IReadOnlyList<ProcessColumn>? named = null;
        while (words.TryDequeue(out var word))
        {
            if (word == SortFlag || word.StartsWith(SortFlag + "=", StringComparison.Ordinal))
            {
                var keys = word != SortFlag ? word[(SortFlag.Length + 1)..] : words.TryDequeue(out var value) ? value : throw Refused(word);
                order.AddRange(keys.Split(',').SelectMany(key => List(key.TrimStart('+', '-')).Select(c => (c, key[0] == '-' ? -1 : 1))));
                continue;
            }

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
        return new TopFormat(own.Count > 0 ? own : named ?? ProcessColumn.Full) { Order = order };
    }

    /// <summary>Sorts the processes as <c>--sort</c> says, and otherwise keeps their order.</summary>
    internal IEnumerable<ProcessEntry> Sort(IEnumerable<ProcessEntry> processes, ProcessHost host) =>
        processes.Order(new ComparisonBy<ProcessEntry>((a, b) =>
            Order.Select(key => key.Direction * Compare(key.Column.Text(a, host), key.Column.Text(b, host))).FirstOrDefault(c => c != 0)));

    /// <summary>Numbers come before texts.</summary>
    private static int Compare(string a, string b) => (Number(a), Number(b)) switch
    {
        ({ } left, { } right) => left.CompareTo(right),
        (null, null) => Math.Sign(string.CompareOrdinal(a, b)),
        (var left, _) => left is null ? 1 : -1,
    };

    private static decimal? Number(string text) =>
        decimal.TryParse(text, NumberStyles.Number, CultureInfo.InvariantCulture, out var number) ? number : null;

    private static IEnumerable<ProcessColumn> List(string text) => text.Split(',', StringSplitOptions.RemoveEmptyEntries).Select(word =>
        ProcessColumn.Find(word.ToLowerInvariant()) ?? throw new InvalidContainerException(
            "ps_args",
            $"unknown column '{word}' of ps: use one of {string.Join(", ", ProcessColumn.All.Select(c => c.Specifiers.Split(' ')[0]))}"));

    private static InvalidContainerException Refused(string word) =>
        new("ps_args", $"the argument '{word}' of ps is not supported: {Offered}");
}
