using System.Text;

namespace Orchestrator.Shared.Templates;

/// <summary>The lexical classes of a template: plain text, the delimiters of an action, and the items between them.</summary>
internal enum TokenKind
{
    Text,
    Open,
    Close,
    Word,
    Field,
    Variable,
    TextLiteral,
    Number,
    Symbol,
}

/// <summary>A lexical unit of a template, which the lexer passes to the parser.</summary>
/// <param name="Column">The column where the token begins, counted from 1.</param>
internal readonly record struct Token(TokenKind Kind, string Text, int Column);

/// <summary>Splits a template into tokens. It knows the grammar of Go's text/template without character constants.</summary>
internal static class Lexer
{
    internal static List<Token> Read(string template)
    {
        var tokens = new List<Token>();
        var i = 0;
        var trimNext = false;
        while (i < template.Length)
        {
            var open = template.IndexOf("{{", i, StringComparison.Ordinal);
            var text = open < 0 ? template[i..] : template[i..open];
            var trimThis = open >= 0 && open + 3 < template.Length && template[open + 2] == '-' && char.IsWhiteSpace(template[open + 3]);
            if (trimNext)
                text = text.TrimStart();
            if (trimThis)
                text = text.TrimEnd();
            if (text.Length > 0)
                tokens.Add(new Token(TokenKind.Text, text, i + 1));
            if (open < 0)
                break;
            i = open + (trimThis ? 3 : 2);
            if (template.AsSpan(i).TrimStart().StartsWith("/*"))
            {
                i = Comment(template, open, i, out trimNext);
                continue;
            }
            tokens.Add(new Token(TokenKind.Open, "{{", open + 1));
            i = Action(template, open, i, tokens, out trimNext);
        }
        return tokens;
    }

    private static int Comment(string template, int open, int i, out bool trim)
    {
        var end = template.IndexOf("*/", template.IndexOf("/*", i, StringComparison.Ordinal) + 2, StringComparison.Ordinal);
        var close = end < 0 ? -1 : template.IndexOf("}}", end, StringComparison.Ordinal);
        if (close < 0)
            throw new TemplateException(open + 1, "the comment is not closed");
        if (template.AsSpan((end + 2)..close).Trim() is not ("" or "-"))
            throw new TemplateException(end + 3, "the action goes on after its comment");
        trim = template[close - 1] == '-';
        return close + 2;
    }

    private static int Action(string template, int open, int i, List<Token> tokens, out bool trim)
    {
        while (i < template.Length)
        {
            var c = template[i];
            if (template.AsSpan(i).StartsWith("}}")
                || (c == '-' && template.AsSpan(i).StartsWith("-}}") && char.IsWhiteSpace(template[i - 1])))
            {
                trim = c == '-';
                tokens.Add(new Token(TokenKind.Close, "}}", i + 1));
                return i + (trim ? 3 : 2);
            }
            if (char.IsWhiteSpace(c))
                i++;
            else if (c is '"' or '`')
                i = Quoted(template, i, tokens);
            else if (char.IsAsciiDigit(c) || (c is '-' or '+' && i + 1 < template.Length && char.IsAsciiDigit(template[i + 1])))
                i = Run(template, i, tokens, TokenKind.Number, static ch => char.IsAsciiDigit(ch) || ch is '.' or '-' or '+');
            else if (c == '.')
                i = Run(template, i, tokens, TokenKind.Field, IsName);
            else if (c == '$')
                i = Run(template, i, tokens, TokenKind.Variable, IsName);
            else if (IsName(c))
                i = Run(template, i, tokens, TokenKind.Word, IsName);
            else if (template.AsSpan(i).StartsWith(":="))
                i = Symbol(":=", i, tokens);
            else if (c is '|' or '(' or ')' or ',' or '=')
                i = Symbol(c.ToString(), i, tokens);
            else
                throw new TemplateException(i + 1, $"unexpected '{c}'");
        }
        throw new TemplateException(open + 1, "the action is not closed with }}");
    }

    private static bool IsName(char c) => char.IsLetterOrDigit(c) || c == '_';

    private static int Symbol(string text, int i, List<Token> tokens)
    {
        tokens.Add(new Token(TokenKind.Symbol, text, i + 1));
        return i + text.Length;
    }

    private static int Run(string template, int start, List<Token> tokens, TokenKind kind, Func<char, bool> belongs)
    {
        var i = start + 1;
        while (i < template.Length && belongs(template[i]))
            i++;
        tokens.Add(new Token(kind, template[start..i], start + 1));
        return i;
    }

    private static int Quoted(string template, int start, List<Token> tokens)
    {
        var quote = template[start];
        var text = new StringBuilder();
        for (var i = start + 1; i < template.Length; i++)
        {
            if (template[i] == quote)
            {
                tokens.Add(new Token(TokenKind.TextLiteral, text.ToString(), start + 1));
                return i + 1;
            }
            if (quote == '`' || template[i] != '\\' || i + 1 >= template.Length)
            {
                text.Append(template[i]);
                continue;
            }
            i = Escape(template, i + 1, text);
        }
        throw new TemplateException(start + 1, "the string is not closed");
    }

    /// <summary>Appends the character of the escape whose letter is at this position. Returns the position of the escape's end.</summary>
    private static int Escape(string template, int at, StringBuilder text)
    {
        var rest = template.AsSpan(at);
        if ("abfnrtv\\\"'".IndexOf(rest[0], StringComparison.Ordinal) is >= 0 and var known)
        {
            text.Append("\a\b\f\n\r\t\v\\\"'"[known]);
            return at;
        }
        var (first, length, radix) = rest[0] switch { 'x' => (1, 3, 16), 'u' => (1, 5, 16), 'U' => (1, 9, 16), _ => (0, 3, 8) };
        var digits = rest.Length < length ? "" : rest[first..length].ToString();
        if (digits.Length == 0 || !digits.All(c => radix == 8 ? c is >= '0' and <= '7' : char.IsAsciiHexDigit(c))
            || !Rune.TryCreate(Convert.ToUInt32(digits, radix), out var rune))
            throw new TemplateException(at, $"unknown escape '\\{rest[0]}'");
        // In Go, the short forms are single bytes. Only those of ASCII are characters.
        text.Append(length > 3 || rune.IsAscii ? rune.ToString() : throw new TemplateException(at, "write this character as \\uXXXX"));
        return at + length - 1;
    }
}
