using System.Globalization;
using System.Runtime.CompilerServices;
using System.Text;
using Orchestrator.Shared.Model.Formats;

namespace Orchestrator.Cli.Output;

/// <summary>An interpolated string whose values are escaped. Only its literal parts can begin a line.</summary>
[InterpolatedStringHandler]
internal readonly struct EscapedText(int literalLength, int formattedCount)
{
    private readonly StringBuilder text = new(literalLength + (16 * formattedCount));

    public void AppendLiteral(string literal) => text.Append(literal);

    public void AppendFormatted(object? value, int alignment = 0, string? format = null)
    {
        var shown = ControlCharacters.Escape(
            value is IFormattable formattable ? formattable.ToString(format, CultureInfo.InvariantCulture) : value?.ToString() ?? "");
        text.Append(alignment < 0 ? shown.PadRight(-alignment) : shown.PadLeft(alignment));
    }

    public override string ToString() => text.ToString();
}
