using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.CSharp;

namespace Orchestrator.Generator;

/// <summary>Reads the compiler's symbols, and names them in code.</summary>
internal static class Symbols
{
    internal const string JsonNamespace = "Orchestrator.Shared.Model.Json";

    /// <summary>The type's name in code, without the question marks of reference types.</summary>
    internal static string Code(this ITypeSymbol type) => type.ToDisplayString(SymbolDisplayFormat.FullyQualifiedFormat);

    /// <summary>Such as <c>IReadOnlyListString</c> and <c>ByteArray</c>.</summary>
    internal static string ShortName(this ITypeSymbol type) => type switch
    {
        IArrayTypeSymbol array => array.ElementType.ShortName() + "Array",
        INamedTypeSymbol named => named.Name + string.Concat(named.TypeArguments.Select(ShortName)),
        _ => type.Name,
    };

    /// <summary>An identifier that no other type has.</summary>
    internal static string UniqueName(this ITypeSymbol type) =>
        Identifier(type.Code().Replace("global::", "").Replace("Orchestrator.", "").Replace("[]", "_Array").Replace("?", "_OrNull")) + "_";

    internal static string Identifier(string text) => string.Concat(text.Select(letter => char.IsLetterOrDigit(letter) ? letter : '_'));

    internal static string Literal(string text) => SymbolDisplay.FormatLiteral(text, quote: true);

    internal static AttributeData? Attribute(this ISymbol symbol, string name) => symbol.Attributes(name).FirstOrDefault();

    internal static IEnumerable<AttributeData> Attributes(this ISymbol symbol, string name) =>
        symbol.GetAttributes().Where(attribute => attribute.AttributeClass?.Name == name);

    internal static object? Argument(this AttributeData? attribute, int index = 0) => attribute?.ConstructorArguments[index].Value;

    internal static object? Named(this AttributeData? attribute, string name) =>
        attribute?.NamedArguments.FirstOrDefault(argument => argument.Key == name).Value.Value;

    /// <summary>The <c>T</c> of a <see cref="Nullable{T}"/>.</summary>
    internal static ITypeSymbol? Underlying(this ITypeSymbol type) =>
        type.OriginalDefinition.SpecialType == SpecialType.System_Nullable_T ? ((INamedTypeSymbol)type).TypeArguments[0] : null;

    internal static bool IsCollection(this ITypeSymbol type) => type.SpecialType != SpecialType.System_String
        && type.AllInterfaces.Any(face => face.SpecialType == SpecialType.System_Collections_IEnumerable);
}
