using System.Globalization;

namespace Orchestrator.Shared.Templates;

/// <summary>Parses tokens into parts, by recursive descent.</summary>
internal sealed class TemplateParser(List<Token> tokens)
{
    /// <summary>The limit for blocks and parentheses inside each other. Each <c>else if</c> is a level.</summary>
    internal const int MaxLevels = 1000;

    /// <summary>The variables in scope, without those that only shadow another.</summary>
    private readonly Stack<string> declared = new();
    private readonly HashSet<string> variables = new(StringComparer.Ordinal) { "$" };
    private int at;
    private int level;
    private int ranges;

    internal static IReadOnlyList<TemplatePart> Parse(string template)
    {
        var parser = new TemplateParser(Lexer.Read(template));
        var parts = parser.Parts(out var ending);
        return ending is null ? parts : throw new TemplateException(ending.Value.Column, $"unexpected {{{{{ending.Value.Text}}}}}");
    }

    /// <summary>
    /// Reads up to <c>end</c> or <c>else</c>, which is returned in <paramref name="ending"/>, or to the end of the template.
    /// </summary>
    private List<TemplatePart> Parts(out Token? ending)
    {
        var parts = new List<TemplatePart>();
        while (at < tokens.Count)
        {
            var token = tokens[at++];
            if (token.Kind == TokenKind.Text)
            {
                parts.Add(new TextPart(token.Text));
                continue;
            }
            var first = Peek();
            if (first is { Kind: TokenKind.Word, Text: "end" or "else" })
            {
                at++;
                ending = first;
                return parts;
            }
            parts.Add(first switch
            {
                { Kind: TokenKind.Word, Text: "if" or "range" or "with" } => Nested(tokens[at++], Block),
                { Kind: TokenKind.Word, Text: "break" or "continue" } => Jump(tokens[at++]),
                { Kind: TokenKind.Word, Text: "define" or "template" or "block" } word =>
                    throw new TemplateException(word.Column, $"{{{{{word.Text}}}}} is not supported"),
                _ => Output(),
            });
        }
        ending = null;
        return parts;
    }

    private T Nested<T>(Token first, Func<Token, T> parse)
    {
        if (++level > MaxLevels)
            throw new TemplateException(first.Column, $"the template is nested more than {MaxLevels} levels deep");
        var inner = parse(first);
        level--;
        return inner;
    }

    private OutputPart Output()
    {
        var value = Pipeline();
        Close();
        return new OutputPart(value);
    }

    private JumpPart Jump(Token word)
    {
        if (ranges == 0)
            throw new TemplateException(word.Column, $"{{{{{word.Text}}}}} is outside of a {{{{range}}}}");
        Close();
        return new JumpPart(word.Text == "break");
    }

    private TemplatePart Block(Token word)
    {
        var (scope, loops) = (declared.Count, word.Text == "range" ? 1 : 0);
        var (key, item) = word.Text == "range" ? RangeVariables() : default;
        var value = Pipeline();
        Close();
        Declare(key);
        Declare(item);
        ranges += loops;
        var body = Parts(out var ending);
        ranges -= loops;
        var otherwise = Otherwise(word, ending);
        while (declared.Count > scope)
            variables.Remove(declared.Pop());
        return word.Text switch
        {
            "if" => new IfPart(value, body, otherwise),
            "with" => new WithPart(value, body, otherwise),
            _ => new RangePart(key, item, value, body, otherwise),
        };
    }

    /// <summary>Reads the rest of a block after the word that has ended its body. A chained block shares the <c>end</c>.</summary>
    private List<TemplatePart> Otherwise(Token word, Token? ending)
    {
        List<TemplatePart> parts = [];
        if (ending is { Text: "else" })
        {
            if (Peek() is { Kind: TokenKind.Word, Text: "if" or "with" })
                return [Nested(tokens[at++], Block)];
            Close();
            parts = Parts(out ending);
        }
        if (ending is not { Text: "end" })
            throw new TemplateException(word.Column, $"{{{{{word.Text}}}}} has no {{{{end}}}}");
        Close();
        return parts;
    }

    private void Declare(string? variable)
    {
        if (variable is not null && variables.Add(variable))
            declared.Push(variable);
    }

    private string Declared(Token variable) => variables.Contains(variable.Text)
        ? variable.Text
        : throw new TemplateException(variable.Column, $"undefined variable '{variable.Text}'");

    /// <summary><c>$item :=</c> or <c>$key, $item :=</c>.</summary>
    private (string?, string?) RangeVariables()
    {
        if (Peek(1) is { Text: ":=" } && Peek() is { Kind: TokenKind.Variable } one)
        {
            at += 2;
            return (null, one.Text);
        }
        if (Peek(1) is { Text: "," } && Peek(3) is { Text: ":=" } && Peek() is { Kind: TokenKind.Variable } key
            && Peek(2) is { Kind: TokenKind.Variable } item)
        {
            at += 4;
            return (key.Text, item.Text);
        }
        return (null, null);
    }

    private Pipeline Pipeline()
    {
        string? into = null;
        var isReassignment = false;
        if (Peek() is { Kind: TokenKind.Variable } variable && Peek(1) is { Kind: TokenKind.Symbol, Text: ":=" or "=" })
        {
            isReassignment = Peek(1)?.Text == "=";
            into = isReassignment ? Declared(variable) : variable.Text;
            at += 2;
        }
        var calls = new List<TemplateCall> { Call() };
        while (Peek() is { Kind: TokenKind.Symbol, Text: "|" })
        {
            at++;
            calls.Add(Call());
        }
        Declare(into);
        return new Pipeline(into, calls) { IsReassignment = isReassignment };
    }

    private TemplateCall Call()
    {
        var words = new List<TemplateOperand>();
        while (Peek() is { } and not ({ Kind: TokenKind.Close } or { Kind: TokenKind.Symbol, Text: "|" or ")" }))
            words.Add(Operand());
        return words.Count > 0 ? new TemplateCall(words) : throw new TemplateException(Peek()?.Column ?? 1, "a value is missing");
    }

    private TemplateOperand Operand()
    {
        var token = tokens[at++];
        TemplateOperand operand = token.Kind switch
        {
            TokenKind.Field when token.Text == "." => new DotOperand(token.Column),
            TokenKind.Field => new DotOperand(token.Column) { Members = [(token.Text[1..], token.Column)] },
            TokenKind.Variable => new VariableOperand(Declared(token), token.Column),
            TokenKind.TextLiteral => new LiteralOperand(token.Text, token.Column),
            TokenKind.Number => Number(token),
            TokenKind.Word when token.Text is "true" or "false" => new LiteralOperand(token.Text == "true", token.Column),
            TokenKind.Word when token.Text == "nil" => new LiteralOperand(null, token.Column),
            TokenKind.Word => new FunctionOperand(token.Text, token.Column),
            TokenKind.Symbol when token.Text == "(" => Nested(token, Group),
            _ => throw new TemplateException(token.Column, $"unexpected '{token.Text}'"),
        };

        // Fields follow without a space: '.A.B' is one value, '.A .B' are two.
        var end = token.Kind == TokenKind.Symbol ? tokens[at - 1].Column + 1 : token.Column + token.Text.Length;
        var members = operand.Members.ToList();
        while (token.Kind is TokenKind.Field or TokenKind.Variable or TokenKind.Symbol
            && Peek() is { Kind: TokenKind.Field } member && member.Column == end && member.Text.Length > 1)
        {
            at++;
            end = member.Column + member.Text.Length;
            members.Add((member.Text[1..], member.Column));
        }
        return operand with { Members = members };
    }

    private GroupOperand Group(Token open)
    {
        var inside = Pipeline();
        if (Peek() is not { Text: ")" })
            throw new TemplateException(open.Column, "the parenthesis is not closed");
        at++;
        return new GroupOperand(inside, open.Column);
    }

    private static LiteralOperand Number(Token token)
    {
        if (long.TryParse(token.Text, NumberStyles.AllowLeadingSign, CultureInfo.InvariantCulture, out var integer))
            return new LiteralOperand(integer, token.Column);
        return double.TryParse(token.Text, NumberStyles.Float, CultureInfo.InvariantCulture, out var number)
            ? new LiteralOperand(number, token.Column)
            : throw new TemplateException(token.Column, $"'{token.Text}' is not a number");
    }

    private void Close()
    {
        if (Peek() is not { Kind: TokenKind.Close })
            throw new TemplateException(Peek()?.Column ?? tokens[^1].Column, $"expected }}}}, found '{Peek()?.Text}'");
        at++;
    }

    private Token? Peek(int ahead = 0) => at + ahead < tokens.Count ? tokens[at + ahead] : null;
}
