/// <reference types="vitepress/client" />
import type { DefaultTheme, Theme } from 'vitepress';
import theme from 'vitepress/theme-without-fonts';
import { miniSearch } from '../search.ts';
import './style.css';

export default {
  extends: theme,
  enhanceApp({ siteData }) {
    const { search } = siteData.value.themeConfig as DefaultTheme.Config;
    if (search?.provider === 'local') search.options = { ...search.options, miniSearch };
  },
} satisfies Theme;
