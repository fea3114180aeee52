using System.Text;
using System.Text.RegularExpressions;
using Orchestrator.Shared.Model.Formats;

namespace Orchestrator.Shared.Masking;

/// <summary>Writes a client's command for other readers: as one bounded line that a shell would take, and without passwords.</summary>
public static partial class CommandText
{
    public const int MaxLength = 1000;

    /// <summary>Each word is masked as a whole before the cut, because a mask does not find the first half of a value.</summary>
    public static string Describe(IReadOnlyList<string> words, ValueMask mask)
    {
        var text = new StringBuilder();
        for (var at = 0; at < words.Count && text.Length <= MaxLength; at++)
        {
            var followsSecretFlag = at > 0 && IsSecretFlag(words[at - 1]) && !words[at].StartsWith('-');
            var shown = followsSecretFlag ? Confidential.Hidden : HidePasswords(mask.Hide(words[at]));
            text.Append(at > 0 ? " " : "").Append(ShellQuoting.Quote(Cut(shown, MaxLength)));
        }

        return Cut(text.ToString(), MaxLength);
    }

    /// <summary>Never cuts a surrogate pair, whose half is not valid in JSON.</summary>
    public static string Cut(string text, int length) =>
        text.Length <= length ? text : string.Concat(text.AsSpan(0, char.IsHighSurrogate(text[length - 1]) ? length - 1 : length), "...");

    private static bool IsSecretFlag(string word) => LongFlag().IsMatch(word) && SecretNames.IsSecret(word);

    /// <summary>Hides the passwords that the cluster does not store, where the text says that they are passwords.</summary>
    private static string HidePasswords(string word)
    {
        word = UrlPassword().Replace(word, $"${{user}}{Confidential.Hidden}@");
        var (shown, copied) = (new StringBuilder(), 0);
        for (var setting = SettingName().Match(word); setting.Success; setting = setting.NextMatch())
        {
            var isSecret = setting.Index >= copied && SecretNames.IsSecret(setting.Groups["name"].Value);
            if (isSecret && SettingValue().Match(word, setting.Index + setting.Length) is { Success: true } value)
            {
                shown.Append(word, copied, value.Index - copied).Append(Confidential.Hidden);
                copied = value.Index + value.Length;
            }
        }

        return shown.Append(word, copied, word.Length - copied).ToString();
    }

    [GeneratedRegex(@"^--(?!no-)[\w-]{1,64}\z", RegexOptions.CultureInvariant)]
    private static partial Regex LongFlag();

    /// <summary>A password may contain <c>@</c> and <c>/</c>, so the last <c>@</c> ends it. A mask's reference stays.</summary>
    [GeneratedRegex(@"(?<user>://[^\s/:]{0,256}:)(?!\$\{\w{1,256}\}@)\S{1,512}@", RegexOptions.CultureInvariant)]
    private static partial Regex UrlPassword();

    /// <summary><c>NAME=</c>, a flag inside a script, and SQL's <c>PASSWORD '</c>.</summary>
    [GeneratedRegex(
        @"(?<![\w-])((?<name>[\w-]{1,64})=|(?<name>--(?!no-)[\w-]{1,64}) +(?![ -])|(?<name>password) +(?='))",
        RegexOptions.IgnoreCase | RegexOptions.CultureInvariant | RegexOptions.ExplicitCapture)]
    private static partial Regex SettingName();

    /// <summary><c>${NAME}</c> and <c>$(cat FILE)</c> only refer to a value.</summary>
    [GeneratedRegex(
        """\G(?!["']?\$[{(])("[^"]*"|'[^']*'|[^\s&;"']+)""", RegexOptions.ExplicitCapture)]
    private static partial Regex SettingValue();
}
