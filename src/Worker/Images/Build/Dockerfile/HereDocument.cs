using System.Collections.Immutable;
using System.Text;

namespace Orchestrator.Worker.Images.Build.Dockerfile;

/// <summary>Lines of a Dockerfile that belong to the instruction before them: <c>&lt;&lt;EOF … EOF</c>.</summary>
/// <param name="Name">The word that ends the document.</param>
/// <param name="Word">As the instruction writes it, with quotes: <c>&lt;&lt;-"EOF"</c>.</param>
/// <param name="Expands">Variables in it are replaced, because no part of its name is quoted.</param>
/// <param name="Chomps">Tabs at the beginning of its lines are removed (<c>&lt;&lt;-</c>).</param>
/// <param name="Lines">The lines as written, each with its end.</param>
internal sealed record HereDocument(string Name, string Word, bool Expands, bool Chomps, string Lines = "")
{
    /// <summary>The text as a file or as a script of its own.</summary>
    internal string Content =>
        Chomps ? string.Concat(Lines.Split('\n').Select((line, i) => (i > 0 ? "\n" : "") + line.TrimStart('\t'))) : Lines;

    /// <summary>The document as a shell reads it after the line that begins it.</summary>
    internal string ForShell => $"\n{Lines}{Name}";

    /// <summary>
    /// The documents that a line begins. Only a word of its own counts, so that the shift in <c>$((1&lt;&lt;2))</c> and the here-string
    /// <c>&lt;&lt;&lt;</c> do not begin one.
    /// </summary>
    internal static ImmutableArray<HereDocument> Find(string line, char escape)
    {
        var found = ImmutableArray.CreateBuilder<HereDocument>();
        var words = InstructionWords.SplitQuoted(line, escape);
        for (var i = 0; i < words.Count; i++)
        {
            var word = words[i].TrimStart(['0', '1', '2', '3', '4', '5', '6', '7', '8', '9']);
            if (!word.StartsWith("<<", StringComparison.Ordinal))
                continue;
            var chomps = word.StartsWith("<<-", StringComparison.Ordinal);
            var name = word[(chomps ? 3 : 2)..];
            if (name.Length == 0 && i + 1 < words.Count) // "<< EOF"
                word += name = words[++i];
            var plain = new StringBuilder();
            foreach (var c in name.Where(c => c is not ('"' or '\'') && c != escape))
                plain.Append(c);
            if (plain.Length > 0 && (char.IsLetter(plain[0]) || plain[0] == '_') && !name.Contains('<'))
                found.Add(new(plain.ToString(), word, plain.Length == name.Length, chomps));
        }
        return found.ToImmutable();
    }
}
