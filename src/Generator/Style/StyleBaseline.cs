using System.Globalization;
using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.CSharp.Syntax;

namespace Orchestrator.Generator.Style;

/// <summary>The file that counts each member's old violations of two rules. Its lines are <c>RULE TYPE.MEMBER COUNT</c>.</summary>
internal static class StyleBaseline
{
    internal const string FileName = "style-baseline.txt", LongMethod = "MA0051", NestedConditional = "ORCH002";

    /// <summary>Returns the counts by <see cref="Key"/>.</summary>
    internal static Dictionary<string, int> Parse(string text) => text
        .Split('\n', StringSplitOptions.RemoveEmptyEntries | StringSplitOptions.TrimEntries)
        .Where(line => !line.StartsWith('#'))
        .Select(line => line.Split(' '))
        .ToDictionary(words => $"{words[0]} {words[1]}", words => int.Parse(words[2], CultureInfo.InvariantCulture));

    /// <summary>It has no path and no parameters, so it stays when a file moves or a signature changes. Overloads share it.</summary>
    internal static string Key(string rule, SyntaxNode violation)
    {
        var names = violation.AncestorsAndSelf().Select(Name).OfType<string>().Reverse();
        return $"{rule} {string.Join('.', names)}";
    }

    private static string? Name(SyntaxNode node) => node switch
    {
        BaseTypeDeclarationSyntax type => type.Identifier.Text,
        MethodDeclarationSyntax method => method.Identifier.Text,
        ConstructorDeclarationSyntax constructor => constructor.Identifier.Text,
        PropertyDeclarationSyntax property => property.Identifier.Text,
        VariableDeclaratorSyntax { Parent.Parent: FieldDeclarationSyntax } variable => variable.Identifier.Text,
        GlobalStatementSyntax => "Program",
        _ => null,
    };
}
